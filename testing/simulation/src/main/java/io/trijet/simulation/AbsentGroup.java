// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ResponseCode;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The scenario of `PopGroup.RETURNING`: the group starts on a topic with one queue per shard, and goes offline. The
/// topic gets more queues, possibly another shard, and messages, some of which retention deletes. The group returns
/// when the faults are over.
final class AbsentGroup {
    static final String TOPIC = "events";

    private static final long RETRY_NANOS = 200 * RunPlan.MILLI;

    private final SimulatedClient caller;
    private final SimulatedCluster cluster;
    private final ClientHistory history;
    private final SimulatedProducer producer;
    private final PoppingConsumer consumer;
    /// The broker names on which the group must receive every message; empty until the group has gone offline.
    private List<String> owed = List.of();

    private boolean isFinishing;
    private boolean isBack;

    AbsentGroup(SimulatedClient caller, ClientHistory history) {
        this.caller = caller;
        this.history = history;
        cluster = caller.cluster();
        producer = new SimulatedProducer(caller, TOPIC, new ClientHistory());
        producer.slowDown();
        consumer = new PoppingConsumer(caller, PopGroup.RETURNING, history);
    }

    void start() {
        setQueues(1, () -> startOn(cluster.initialShards()));
    }

    private void setQueues(int count, Runnable then) {
        var setup = new TopicSetup(caller, List.of(TOPIC), "", count, Stream.empty());
        setup.start();
        when(setup::isDone, then);
    }

    private void when(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) then.run();
        else cluster.world().after(RETRY_NANOS, () -> when(condition, then));
    }

    /// Starts the group with one pop on each broker name, while the topic is still empty.
    private void startOn(List<String> brokers) {
        if (isFinishing) return;
        if (brokers.isEmpty()) {
            goOffline();
            return;
        }
        Runnable again = () -> cluster.world().after(RETRY_NANOS, () -> startOn(brokers));
        var leader = cluster.leader(brokers.getFirst());
        if (leader.isEmpty()) {
            again.run();
            return;
        }
        long started = cluster.world().nanos();
        caller.request(leader.get(), PopProtocol.pop(PopGroup.RETURNING, brokers.getFirst(), 1, 1, 0), reply -> {
            // A lost pop may still be executed later, when the topic has messages.
            if (reply instanceof SimulatedClient.Reply.Lost) noteLost(started, leader.get(), brokers.getFirst());
            boolean hasStarted = reply instanceof SimulatedClient.Reply.Answered(var frame)
                    && frame.code() == ResponseCode.POLLING_TIMEOUT;
            if (hasStarted) startOn(brokers.subList(1, brokers.size()));
            else again.run();
        });
    }

    private void noteLost(long startedNanos, SimulatedMember leader, String broker) {
        history.add(new ClientCall.Pop(
                new ClientCall.Span(startedNanos, cluster.world().nanos()),
                caller.self().name(),
                leader.id().name(),
                PopGroup.RETURNING.groupName(),
                broker,
                RunPlan.MILLI,
                false,
                List.of()));
    }

    private void goOffline() {
        // A broker name that was added meanwhile may be older than the group.
        boolean isAddedAlready = cluster.members().stream()
                .flatMap(member -> member.broker().stream())
                .anyMatch(broker -> !broker.nodeList().added().isEmpty());
        setQueues(cluster.plan().queues(), () -> {
            if (isFinishing) return;
            owed = isAddedAlready ? cluster.initialShards() : cluster.shards();
            producer.start();
        });
    }

    /// Stops the producer, and brings the group back online after the last send.
    void finish() {
        isFinishing = true;
        producer.stop();
        if (owed.isEmpty()) return;
        // In runs that allow data loss, the topic itself may have been lost.
        setQueues(cluster.plan().queues(), () -> when(producer::isIdle, this::comeBack));
    }

    private void comeBack() {
        isBack = true;
        consumer.start();
        consumer.finish();
    }

    boolean isDone() {
        return owed.isEmpty() || (isBack && consumer.isDone());
    }

    PoppingConsumer consumer() {
        return consumer;
    }

    boolean isOwed(QueueId queue) {
        return owed.contains(queue.broker());
    }
}
