// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The workload of `Fault.FAILING_CONSUMERS`: a topic whose consumers fail every message, during the faults. Every
/// acknowledged message must end among each group's dead letters, and leave nothing in the broker state.
final class FailingConsumers {
    /// The topic name. The user of version 5 clients may access topics and groups with its prefix.
    static final String TOPIC = "v5-poison";

    private static final NodeId MACHINE = new NodeId("failing");
    private static final long TIMEOUT_NANOS = 180 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final World world;
    private final LivenessChecks demands;
    private final Consumer<Violation> violated;
    private final RandomGenerator chance;
    private final List<FailingGroup> groups = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int unfinishedSends;

    FailingConsumers(SimulatedCluster cluster, LivenessChecks demands, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.demands = demands;
        this.violated = violated;
        world = cluster.world();
        chance = world.random("failing consumers");
    }

    /// Returns the client machines whose links may be cut.
    List<NodeId> machines() {
        return cluster.plan().faults().contains(Fault.FAILING_CONSUMERS) ? List.of(MACHINE) : List.of();
    }

    /// Creates the topics and groups, starts the consumers and schedules the sends. Call before the faults start.
    void start() {
        if (machines().isEmpty()) return;
        var caller = new SimulatedClient(cluster, MACHINE);
        for (var kind : FailingGroup.Kind.values()) groups.add(new FailingGroup(caller, kind, violated));
        var topics = Stream.concat(Stream.of(TOPIC), groups.stream().flatMap(FailingGroup::topics))
                .toList();
        var setup = new TopicSetup(
                caller, topics, ClientRequests.KEPT, 1, groups.stream().map(FailingGroup::config));
        setup.start();
        demands.await("the failing groups are created", TIMEOUT_NANOS, setup::isDone);
        groups.forEach(FailingGroup::start);
        // Sometimes many messages fail at once.
        int burstCount = chance.nextInt(4) == 0 ? 80 : 0;
        long burstNanos = anyTime();
        unfinishedSends = burstCount + 20;
        for (int number = 0; number < unfinishedSends; number++) {
            var id = "poison-" + number;
            world.after(number < burstCount ? burstNanos : anyTime(), () -> send(caller, id));
        }
    }

    private long anyTime() {
        return chance.nextLong(cluster.plan().faultNanos() + 1);
    }

    private void send(SimulatedClient caller, String id) {
        var shard = cluster.initialShards()
                .get(chance.nextInt(cluster.initialShards().size()));
        var leader = cluster.leader(shard);
        if (leader.isEmpty()) {
            world.after(RunPlan.SECOND, () -> send(caller, id));
            return;
        }
        for (var group : groups) group.ledger.sending(id, ClientRequests.wallMillis(world));
        var request = ClientRequests.send(new QueueId(shard, TOPIC, 0), id, 8, MessageProperties.NONE);
        caller.request(leader.get(), request, reply -> {
            if (SendProtocol.outcome(reply) == SendOutcome.OK) acknowledged.add(id);
            unfinishedSends--;
        });
    }

    /// Waits until every group has dead-lettered every message, then stops the groups. Call after the faults are
    /// repaired.
    void finish() {
        if (groups.isEmpty()) return;
        cluster.archive().ifPresent(SimulatedArchive::heal);
        demands.await("the failing groups' producer finishes", TIMEOUT_NANOS, () -> unfinishedSends == 0);
        for (var group : groups) {
            demands.await(
                    group.name + " dead-letters every message",
                    TIMEOUT_NANOS,
                    () -> acknowledged.stream().allMatch(group.ledger::isDeadLettered));
            demands.await(group.name + " leaves no deliveries", TIMEOUT_NANOS, group::isIdle);
            group.stop();
        }
        cluster.situations().met(Situation.RETRIES_EXHAUSTED, acknowledged.size());
    }
}
