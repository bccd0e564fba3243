// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.retry.Redrive;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.TreeMap;

/// An operator of POP groups: resets the offsets of `SELECTIVE` to the oldest message, and redrives the dead letters of
/// `IMPATIENT`.
final class PopOperator extends SimulatedApplication {
    private static final long MAX_PAUSE_NANOS = 400 * RunPlan.MILLI;
    private static final long TIMEOUT_NANOS = 2 * RunPlan.SECOND;

    /// The time at which the last successful reset was requested, by broker name.
    private final Map<String, Long> resetNanos = new TreeMap<>();
    /// The offset of the next dead letter to read, by broker name.
    private final Map<String, Long> nextLetters = new TreeMap<>();

    PopOperator(SimulatedClient caller) {
        super(caller, SimulatedLoad.TOPIC, "operator of pops");
    }

    Map<String, Long> resetNanos() {
        return resetNanos;
    }

    @Override
    void next() {
        if (hasEnded()) return;
        var broker = anyShard();
        var leader = router.leader(broker);
        if (leader.isEmpty()) pause();
        else if (chance.nextInt(20) == 0) reset(broker, leader.get());
        else readLetter(broker, leader.get());
    }

    private void pause() {
        world.after(chance.nextLong(MAX_PAUSE_NANOS), () -> router.refresh(this::next));
    }

    private void reset(String broker, SimulatedMember leader) {
        var fields = Fields.builder()
                .add("topic", SimulatedLoad.TOPIC)
                .add("group", PopGroup.SELECTIVE.groupName())
                .add("timestamp", 0)
                .add("isForce", true)
                .add("bname", broker);
        long started = world.nanos();
        caller.request(
                leader, ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, fields.build(), Response.NO_BODY), reply -> {
                    if (SendProtocol.outcome(reply) == SendOutcome.OK) resetNanos.put(broker, started);
                    pause();
                });
    }

    private void readLetter(String broker, SimulatedMember leader) {
        var queue = new QueueId(broker, Names.deadLetterTopic(PopGroup.IMPATIENT.groupName()), 0);
        var fields = SimulatedConsumer.pull(
                SimulatedConsumer.queueFields("readers", queue),
                nextLetters.getOrDefault(broker, 0L),
                1,
                PullSysFlag.SUBSCRIPTION,
                0);
        caller.request(leader, ask(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY), reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame)) pulled(broker, leader, frame);
            else pause();
        });
    }

    private void pulled(String broker, SimulatedMember leader, Frame answer) {
        boolean hasLetter = answer.code() == ResponseCode.SUCCESS;
        if (hasLetter || answer.code() == ResponseCode.PULL_OFFSET_MOVED)
            nextLetters.put(broker, SimulatedConsumer.number(answer, "nextBeginOffset"));
        if (!hasLetter) {
            pause();
            return;
        }
        var letter = MessageCodec.decode(MemorySegment.ofArray(answer.body().toArray(ValueLayout.JAVA_BYTE)), 0);
        var call =
                new Redrive(PopGroup.IMPATIENT.groupName(), letter.offsetMessageId(), letter, letter.physicalOffset());
        var header = Fields.builder().addAll(call.header()).add("n", broker).build();
        var frame = RequestEncoder.frame(call.content(), header);
        var redrive = ask(frame.code(), frame.fields(), frame.body());
        // A second operator repeats the redrive, either immediately or after the leader may have changed.
        world.after(chance.nextBoolean() ? 0 : chance.nextLong(TIMEOUT_NANOS), () -> {
            if (!hasEnded()) router.leader(broker).ifPresent(next -> caller.request(next, redrive, _ -> {}));
        });
        caller.request(leader, redrive, _ -> pause());
    }

    private static SimulatedClient.RequestSpec ask(int code, Fields fields, MemorySegment body) {
        return new SimulatedClient.RequestSpec(code, fields, body, TIMEOUT_NANOS);
    }
}
