// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The clients of a run with `Fault.SMALL_HEAPS`: one stores key values until the replicated state is full, and another
/// sends more long polls than a node can hold. `BurstProducer` fills the share for requests.
final class MemoryPressure {
    private static final long MIN_HEAP_BYTES = 768 << 10;
    private static final String TEXT = "x".repeat(4_000);
    /// A number of copies of `TEXT` that exceeds any memory share of the largest heap.
    private static final int MAX_TEXTS = 160;
    private static final int CHANGES_IN_FLIGHT = 16;
    private static final long HOLD_MILLIS = 2_000;
    private static final long TIMEOUT_NANOS = 4 * RunPlan.SECOND;
    private static final long RETRY_NANOS = 400 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final World world;
    private final LivenessChecks demands;
    private final boolean isPlanned;
    private int keyCount;
    private boolean isRelieved;

    MemoryPressure(SimulatedCluster cluster, LivenessChecks demands) {
        this.cluster = cluster;
        this.demands = demands;
        world = cluster.world();
        isPlanned = cluster.plan().faults().contains(Fault.SMALL_HEAPS);
    }

    /// Draws the node's heap size. Heaps differ by less than a factor of two, so a node that joins later can load
    /// the state that the others admitted.
    static long heapBytes(World world, NodeId node) {
        return world.random("heap of " + node).nextLong(MIN_HEAP_BYTES, 2 * MIN_HEAP_BYTES);
    }

    /// Returns a condition that also holds once a small heap has rejected a send to a new queue. About 150 queues and
    /// their kept files can fill such a heap, and only an operator can then make room.
    static BooleanSupplier orQueueRejected(SimulatedCluster cluster, BooleanSupplier isDone) {
        boolean mayBeFull = cluster.plan().faults().contains(Fault.SMALL_HEAPS);
        long before = rejectedQueueCount(cluster);
        return () -> isDone.getAsBoolean() || (mayBeFull && rejectedQueueCount(cluster) > before);
    }

    private static long rejectedQueueCount(SimulatedCluster cluster) {
        return cluster.members().stream()
                .filter(member -> member.machine().isUp())
                .mapToLong(member -> member.machine().environment().memory().rejectionCount(MemoryShare.INDEXES))
                .sum();
    }

    /// Schedules both clients. Call before the faults start.
    void start() {
        if (!isPlanned) return;
        // The nodes exchange and record their limits once a second.
        world.runFor(3 * RunPlan.SECOND);
        var chance = world.random("memory pressure");
        long faultNanos = cluster.plan().faultNanos();
        world.after(chance.nextLong(faultNanos / 2 + 1), () -> fillState(client("storing")));
        world.after(chance.nextLong(faultNanos + 1), () -> poll(client("polling")));
    }

    private SimulatedClient client(String name) {
        return new SimulatedClient(cluster, new NodeId(name));
    }

    private void fillState(SimulatedClient caller) {
        for (int chain = 0; chain < CHANGES_IN_FLIGHT; chain++) store(caller, keyCount++);
    }

    private void store(SimulatedClient caller, int number) {
        if (isRelieved || number >= MAX_TEXTS) return;
        var node = cluster.leader().orElse(cluster.members().getFirst());
        var fields = key(number).add("value", TEXT).build();
        caller.request(node, ask(RequestCode.PUT_KV_CONFIG, fields), reply -> {
            if (SendProtocol.outcome(reply) == SendOutcome.OK) store(caller, keyCount++);
            else world.after(RETRY_NANOS, () -> store(caller, number));
        });
    }

    /// Sends long polls that wait on an empty retry topic, each with a distinct filter expression.
    private void poll(SimulatedClient caller) {
        if (isRelieved) return;
        var node = cluster.leader().filter(SimulatedMember::acceptsClients);
        if (node.isEmpty()) world.after(RETRY_NANOS, () -> poll(caller));
        else
            for (int number = 0; number < MAX_TEXTS; number++) caller.request(node.get(), pull(TEXT + number), _ -> {});
    }

    private static SimulatedClient.RequestSpec pull(String tag) {
        var queue = SimulatedConsumer.queueFields(
                "readers", new QueueId(SimulatedCluster.SHARD, Names.retryTopic("readers"), 0));
        var fields = Fields.builder();
        SimulatedConsumer.pull(queue, 0, 1, PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND, HOLD_MILLIS)
                .forEach((name, value) -> fields.add(name, name.equals("subscription") ? tag : value));
        return ask(RequestCode.PULL_MESSAGE, fields.build());
    }

    /// Deletes the stored values, which must succeed although the state is at its memory limit. Call after the
    /// faults are repaired.
    void relieve() {
        if (!isPlanned) return;
        isRelieved = true;
        var deletions = new TopicSetup(client("deleting"), List.of(), "", 0, Stream.empty());
        for (int number = 0; number < keyCount; number++)
            deletions.add(ask(RequestCode.DELETE_KV_CONFIG, key(number).build()));
        deletions.start();
        demands.await("state is deleted at the budget", 90 * RunPlan.SECOND, deletions::isDone);
    }

    private static Fields.Builder key(int number) {
        return Fields.builder().add("namespace", "ballast").add("key", number);
    }

    private static SimulatedClient.RequestSpec ask(int code, Fields fields) {
        return new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS);
    }
}
