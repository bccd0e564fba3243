// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.simulation.checker.DelayedMessages;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.simulation.checker.Violation;
import io.trijet.simulation.checker.WrongClockPeriod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// An application that sends delayed messages, each only once: whatever the outcome of a send, it may produce at most
/// one message.
final class DelayedProducer extends SimulatedApplication {
    static final String TOPIC = "reminders";
    /// The maximum delay of a message.
    static final long MAX_DELAY_NANOS = 8 * RunPlan.SECOND;

    private static final long AFTER_FAILURE_NANOS = 100 * RunPlan.MILLI;
    private static final int QUEUES = 2;
    /// The delays of the first two delay levels.
    private static final List<Long> LEVEL_MILLIS = List.of(1_000L, 5_000L);

    private final List<DelayedMessages.Acknowledged> acknowledged = new ArrayList<>();
    private final List<DelayedMessages.Attempt> attempts = new ArrayList<>();
    private int sequence;

    DelayedProducer(SimulatedClient caller) {
        super(caller, TOPIC, "delayed producer " + caller.self());
    }

    /// Checks the delayed messages in the logs of all members, which must be stopped.
    void check(Guarantee guarantee, List<WrongClockPeriod> wrongClocks, Consumer<Violation> violated) {
        for (var member : caller.cluster().members())
            for (var log : LogDump.delayed(member, TOPIC)) {
                wrongClocks.forEach(period -> log.allow(period, attempts));
                log.check(
                        acknowledged,
                        guarantee,
                        what -> violated.accept(new Violation("delayed messages come once", what)));
            }
    }

    @Override
    void next() {
        if (hasEnded()) return;
        var shard = anyShard();
        var leader = router.leader(shard).or(caller.cluster()::leader);
        if (leader.isEmpty()) {
            world.after(AFTER_FAILURE_NANOS, () -> router.refresh(this::next));
            return;
        }
        var id = caller.self() + "-" + sequence++;
        int level = chance.nextInt(4) == 0 ? 1 + chance.nextInt(LEVEL_MILLIS.size()) : 0;
        long millis = level > 0 ? LEVEL_MILLIS.get(level - 1) : 1 + chance.nextLong(MAX_DELAY_NANOS / RunPlan.MILLI);
        long sent = LeaderClockWatcher.trueMillis(caller.cluster());
        long due = sent + millis;
        caller.request(leader.get(), ask(shard, id, level, millis), reply -> {
            var outcome = SendProtocol.outcome(reply);
            // A send that was not acknowledged may be stored at any later time.
            long storedBy =
                    outcome == SendOutcome.OK ? LeaderClockWatcher.trueMillis(caller.cluster()) : Long.MAX_VALUE;
            attempts.add(new DelayedMessages.Attempt(id, sent, storedBy));
            if (outcome == SendOutcome.OK) {
                situations.met(Situation.DELAYED_SEND_ACKNOWLEDGED);
                long position = SendProtocol.positions(reply).getFirst();
                acknowledged.add(new DelayedMessages.Acknowledged(shard, id, position, due));
                world.after(chance.nextLong(100 * RunPlan.MILLI), this::next);
            } else {
                world.after(AFTER_FAILURE_NANOS, () -> router.refresh(this::next));
            }
        });
    }

    /// Builds a send request with the given delay level, or with a delay of `millis` if `level` is 0.
    private SimulatedClient.RequestSpec ask(String shard, String id, int level, long millis) {
        var properties = MessageProperties.NONE
                .with(PropertyNames.UNIQUE_KEY, id)
                .with(
                        level > 0 ? PropertyNames.DELAY_LEVEL : PropertyNames.TIMER_DELAY_MILLIS,
                        level > 0 ? Integer.toString(level) : Long.toString(millis));
        var queue = new QueueId(shard, TOPIC, chance.nextInt(QUEUES));
        var draft = new SendProtocol.Draft(id, MessageBodies.of(id, chance.nextInt(100)));
        return SendProtocol.request(new SendProtocol.Load(queue, List.of(draft)), properties, QUEUES, world.nanos());
    }
}
