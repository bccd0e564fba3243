// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.simulation.checker.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// An application that sends transactional messages as the official client would: it stores a half message, ends its
/// local transaction, and notifies the broker without waiting for a response. For some it sends no notification, or
/// does not know the outcome yet at the broker's first check.
final class SimulatedTransactions extends SimulatedApplication {
    static final String TOPIC = "payments";

    private static final String GROUP = "payers";
    private static final long HEARTBEAT_NANOS = 3 * RunPlan.SECOND;
    private static final long TIMEOUT_NANOS = RunPlan.SECOND;
    private static final long PAUSE_NANOS = 100 * RunPlan.MILLI;

    private final Map<String, Transaction> ended = new LinkedHashMap<>();
    private final Set<String> unsure = new HashSet<>();
    private int sequence;

    SimulatedTransactions(SimulatedClient caller) {
        super(caller, TOPIC, "transactions " + caller.self());
        caller.onRequest(this::handleCheck);
    }

    @Override
    void start() {
        sendHeartbeats();
        super.start();
    }

    /// Returns the outcome of each transaction.
    Collection<Transaction> ended() {
        return ended.values();
    }

    private void sendHeartbeats() {
        var heartbeat = new Heartbeat(caller.self().name(), List.of(GROUP), List.of(), 0, false);
        var ask =
                new SimulatedClient.RequestSpec(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode(), TIMEOUT_NANOS);
        for (var member : caller.cluster().members()) caller.request(member, ask, _ -> {});
        world.after(HEARTBEAT_NANOS, this::sendHeartbeats);
    }

    @Override
    void next() {
        if (hasEnded()) return;
        var id = caller.self() + "-" + sequence++;
        var shard = anyShard();
        var queue = new QueueId(shard, TOPIC, chance.nextInt(plan.queues()));
        var leader = router.leader(shard);
        if (leader.isEmpty()) {
            scheduleNext();
            return;
        }
        var draft = new SendProtocol.Draft(
                id, MessageBodies.of(id, chance.nextInt(plan.load().maxBodyBytes())));
        var load = new SendProtocol.Load(queue, new ArrayList<>(List.of(draft)));
        caller.request(leader.get(), SendProtocol.halfRequest(load, GROUP, plan.queues(), world.nanos()), reply -> {
            if (SendProtocol.outcome(reply) == SendOutcome.OK) stored(id, shard, leader.get(), reply);
            // As in the official client, the local transaction is not started, or is rolled back.
            else ended.put(id, new Transaction(id, shard, -1, false));
            scheduleNext();
        });
    }

    private void scheduleNext() {
        world.after(chance.nextLong(PAUSE_NANOS), () -> router.refresh(this::next));
    }

    private void stored(String id, String shard, SimulatedMember leader, SimulatedClient.Reply reply) {
        boolean commits = chance.nextInt(3) > 0;
        ended.put(id, new Transaction(id, shard, SendProtocol.positions(reply).getFirst(), commits));
        if (chance.nextInt(3) == 0) {
            if (chance.nextBoolean()) unsure.add(id);
            return;
        }
        report(leader, id, SendProtocol.physicalOffset(reply), SendProtocol.queueOffset(reply), commits);
        boolean isRepeated = chance.nextInt(8) == 0;
        if (isRepeated)
            report(leader, id, SendProtocol.physicalOffset(reply), SendProtocol.queueOffset(reply), commits);
    }

    private void handleCheck(SimulatedMember member, Frame request) {
        if (request.code() != RequestCode.CHECK_TRANSACTION_STATE) return;
        var id = String.valueOf(request.fields().get("msgId"));
        situations.met(Situation.TRANSACTION_CHECKED);
        // The send is still in flight, or the application does not know the outcome yet.
        if (!ended.containsKey(id) || unsure.remove(id)) return;
        report(
                member,
                id,
                SimulatedConsumer.number(request, "commitLogOffset"),
                SimulatedConsumer.number(request, "tranStateTableOffset"),
                ended.get(id).isCommitted());
    }

    private void report(SimulatedMember member, String id, long physicalOffset, long queueOffset, boolean commits) {
        int outcome = commits ? MessageSysFlag.TRANSACTION_COMMIT : MessageSysFlag.TRANSACTION_ROLLBACK;
        caller.sendOneWay(
                member,
                RequestCode.END_TRANSACTION,
                Fields.builder()
                        .add("producerGroup", GROUP)
                        .add("tranStateTableOffset", queueOffset)
                        .add("commitLogOffset", physicalOffset)
                        .add("commitOrRollback", outcome)
                        .add("msgId", id)
                        .build());
    }
}
