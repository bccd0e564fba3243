// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A producer application that sends one message (or batch) after the other as the official client does: three
/// attempts, a new route after a failed one, and no further attempt once the broker has stored it.
final class SimulatedProducer extends SimulatedApplication {
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_BATCH = 5;
    private static final int MESSAGES_BEFORE_EASING = 50;
    private static final long AFTER_FAILURE_NANOS = 50 * RunPlan.MILLI;

    private final ClientHistory history;
    private final String topic;
    private int sequence;
    private int easedFrom = Integer.MAX_VALUE;
    private long acknowledged;

    SimulatedProducer(SimulatedClient caller, String topic, ClientHistory history) {
        super(caller, topic, "producer " + caller.self());
        this.topic = topic;
        this.history = history;
    }

    /// Slows the producer down after a few more messages at full speed.
    void slowDown() {
        easedFrom = sequence + MESSAGES_BEFORE_EASING;
    }

    long acknowledged() {
        return acknowledged;
    }

    @Override
    void next() {
        if (hasEnded()) return;
        int count = chance.nextInt(10) == 0 ? 2 + chance.nextInt(MAX_BATCH - 1) : 1;
        List<SendProtocol.Draft> drafts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var id = caller.self() + "-" + sequence++;
            drafts.add(new SendProtocol.Draft(
                    id, MessageBodies.of(id, chance.nextInt(plan.load().maxBodyBytes()))));
        }
        if (count > 1) situations.met(Situation.BATCH_SENT);
        attempt(new SendProtocol.Load(new QueueId(anyShard(), topic, chance.nextInt(plan.queues())), drafts), 1);
    }

    private void attempt(SendProtocol.Load load, int attempt) {
        var addressee = addressee(load.queue().broker());
        if (addressee.isEmpty()) {
            failed(load, attempt);
            return;
        }
        long started = world.nanos();
        caller.request(addressee.get(), SendProtocol.request(load, plan.queues(), world.nanos()), reply -> {
            var outcome = SendProtocol.outcome(reply);
            var stored = new Stored(SendProtocol.queueOffset(reply), SendProtocol.positions(reply));
            remember(load, attempt, started, addressee.get().id(), outcome, stored);
            switch (outcome) {
                case OK -> {
                    acknowledged += load.drafts().size();
                    pause();
                }
                case STORED -> pause();
                case FAIL, UNKNOWN -> failed(load, attempt);
            }
        });
    }

    /// Returns the node to send to: the known leader or, if nodes forward requests, sometimes a random replica.
    private Optional<SimulatedMember> addressee(String shard) {
        var leader = router.leader(shard);
        boolean isForwarded =
                plan.mode() == ReplicationMode.RAFT && !router.replicas(shard).isEmpty() && chance.nextInt(8) == 0;
        if (!isForwarded) return leader;
        var other =
                router.replicas(shard).get(chance.nextInt(router.replicas(shard).size()));
        if (leader.isPresent() && !leader.get().equals(other))
            situations.met(Situation.SENT_TO_ANOTHER_THAN_THE_LEADER);
        return Optional.of(other);
    }

    private void failed(SendProtocol.Load load, int attempt) {
        boolean givesUp = attempt == MAX_ATTEMPTS;
        if (!givesUp) situations.met(Situation.SEND_REPEATED);
        world.after(
                AFTER_FAILURE_NANOS,
                () -> router.refresh(() -> {
                    if (givesUp) next();
                    else attempt(load, attempt + 1);
                }));
    }

    private void pause() {
        long nanos = sequence < easedFrom
                ? plan.load().pauseNanos()
                : 2 * plan.load().slowed().pauseNanos();
        world.after(chance.nextLong(2 * nanos), this::next);
    }

    /// The first queue offset and the log positions of a request's messages, if the response contained them.
    private record Stored(long queueOffset, List<Long> positions) {}

    private void remember(
            SendProtocol.Load load, int attempt, long started, NodeId node, SendOutcome outcome, Stored stored) {
        situations.met(
                switch (outcome) {
                    case OK -> Situation.SEND_ACKNOWLEDGED;
                    case STORED -> Situation.SEND_STORED_ONLY;
                    case FAIL -> Situation.SEND_REFUSED;
                    case UNKNOWN -> Situation.SEND_UNKNOWN;
                });
        var span = new ClientCall.Span(started, world.nanos());
        long next = stored.queueOffset();
        int number = 0;
        for (var draft : load.drafts()) {
            history.add(new ClientCall.Send(
                    span,
                    caller.self().name(),
                    node.name(),
                    draft.id(),
                    attempt,
                    MessageBodies.digest(MemorySegment.ofArray(draft.body())),
                    load.queue(),
                    outcome,
                    next,
                    number < stored.positions().size() ? stored.positions().get(number) : -1));
            number++;
            if (next >= 0) next++;
        }
    }
}
