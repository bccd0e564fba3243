// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Limits;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The workload of `Fault.OTHER_CLIENTS`: applications with the Java 4.9, Go and C++ remoting clients run through the
/// faults, and are deployed and killed meanwhile. They follow routes, filter, fail messages, send transactions, and
/// have names up to the limits. Only what their listeners get is judged (`OtherGroup`). See decision 141.
///
/// In most runs, one producer also leaves many transactions undecided, and stays away until the faults are repaired.
/// That must not keep the other producer's transactions from being checked.
final class OtherClientLoad {
    static final int QUEUE_COUNT = 2;

    private static final List<NodeId> MACHINES = List.of(new NodeId("other0"), new NodeId("other1"));
    private static final int SEND_COUNT = 80;
    private static final int MAX_PROCESSES = 3;
    private static final int MAX_DEPLOYMENTS = 4;
    private static final long SETUP_NANOS = 60 * RunPlan.SECOND;
    private static final long RETRY_NANOS = 500 * RunPlan.MILLI;

    /// The time for the groups to catch up after the repair. A process that was killed behind a cut link can keep
    /// its queues for the two minutes of its registration; then come a rebalance, a heartbeat and a lost pull's
    /// timeout.
    private static final long CATCH_UP_NANOS = 240 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final World world;
    private final LivenessChecks demands;
    private final Consumer<Violation> violated;
    private final RandomGenerator chance;
    private final String topic;
    private final List<OtherGroup> groups = new ArrayList<>();
    private final List<PolledRoutes> routes = new ArrayList<>();
    private final OtherProducer producer;
    private final OtherProducer absentee;
    /// The queue with the transactions of the absent producer, if the run has those.
    private Optional<QueueId> backlog = Optional.empty();

    private Optional<String> probe = Optional.empty();

    OtherClientLoad(SimulatedCluster cluster, LivenessChecks demands, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.demands = demands;
        this.violated = violated;
        world = cluster.world();
        chance = world.random("other clients");
        topic = DrawnNames.draw(chance, "invoices", Limits.DEFAULT.topicChars());
        producer = new OtherProducer(cluster, "shop", groups);
        absentee = new OtherProducer(cluster, "importer", groups);
    }

    /// Returns the client machines whose links may be cut.
    List<NodeId> machines() {
        return has(Fault.OTHER_CLIENTS) ? MACHINES : List.of();
    }

    /// Starts the applications, and schedules what they do. Call before the faults start.
    void start() {
        if (machines().isEmpty()) return;
        for (var library : List.of(RemotingLibrary.JAVA_4_9, RemotingLibrary.GO, RemotingLibrary.CPP))
            groups.add(new OtherGroup(cluster, library, topic, violated));
        create();
        // The default interval is 30 s, and the manual recommends a shorter one.
        for (var machine : MACHINES)
            routes.add(new PolledRoutes(cluster, machine, topic, (chance.nextInt(4) == 0 ? 30 : 1) * RunPlan.SECOND));
        routes.forEach(PolledRoutes::start);
        producer.restart(any(routes));
        for (var group : groups)
            for (int count = 1 + chance.nextInt(MAX_PROCESSES); count > 0; count--) group.startProcess(any(routes));
        demands.await(
                "the other clients start", startNanos(), () -> groups.stream().allMatch(OtherGroup::isConsuming));
        for (int count = 0; count < SEND_COUNT; count++) atAnyTime(this::send);
        for (int count = chance.nextInt(MAX_DEPLOYMENTS + 1); count > 0; count--) atAnyTime(this::deploy);
        // Where few transactions may be pending, a backlog rightly blocks the others.
        if (chance.nextInt(4) > 0 && !has(Fault.LOW_LIMITS) && !has(Fault.SMALL_HEAPS)) leaveBacklog();
    }

    /// Returns the time for all consumers to take their queues.
    private long startNanos() {
        int queueCount = groups.size() * (QUEUE_COUNT + 1) * cluster.shards().size();
        return SETUP_NANOS + new BacklogDeadlines(cluster).ofBusyRebalances(queueCount);
    }

    private void create() {
        var caller = new SimulatedClient(cluster, new NodeId("other setup"));
        var retryTopics =
                groups.stream().map(group -> Names.retryTopic(group.name)).toList();
        var setups = List.of(
                new TopicSetup(caller, List.of(topic), ClientRequests.KEPT, QUEUE_COUNT, Stream.of()),
                new TopicSetup(
                        caller,
                        retryTopics,
                        ClientRequests.KEPT,
                        1,
                        groups.stream().map(OtherGroup::config)));
        for (var setup : setups) {
            setup.start();
            demands.await("the other clients' topics are created", SETUP_NANOS, setup::isDone);
        }
    }

    private void send() {
        if (chance.nextInt(4) > 0) producer.send(anyQueue());
        else producer.transact(anyQueue(), chance.nextInt(3) > 0, chance.nextInt(3), _ -> {});
    }

    private void deploy() {
        if (chance.nextInt(4) == 0) {
            producer.restart(any(routes));
            return;
        }
        var group = any(groups);
        group.endProcess();
        group.startProcess(any(routes));
    }

    private void leaveBacklog() {
        var queue = anyQueue();
        backlog = Optional.of(queue);
        absentee.restart(any(routes));
        long beginNanos = chance.nextLong(cluster.plan().faultNanos() / 2 + 1);
        for (int count = chance.nextInt(50, 300); count > 0; count--)
            world.after(beginNanos, () -> absentee.transact(queue, chance.nextInt(20) == 0, 0, _ -> {}));
        world.after(Math.min(beginNanos + RunPlan.SECOND, cluster.plan().faultNanos()), absentee::exit);
    }

    /// Checks that a transaction behind the backlog is checked, and brings the absent producer back. Call after the
    /// faults are repaired, and before every transaction must be decided.
    void endTransactions(Convergence convergence) {
        if (groups.isEmpty()) return;
        producer.restart(any(routes));
        if (backlog.isEmpty()) return;
        sendProbe(backlog.get());
        demands.await(
                "an absent producer's transactions starve no other checks",
                new BacklogDeadlines(cluster).ofTransactions(convergence.pendingTransactions()),
                () -> probe.filter(producer::wasChecked).isPresent());
        cluster.situations().met(Situation.CHECKED_BEHIND_ABSENT_PRODUCER);
        absentee.restart(any(routes));
    }

    private void sendProbe(QueueId queue) {
        producer.transact(queue, true, 0, id -> {
            probe = id;
            if (id.isEmpty()) world.after(RETRY_NANOS, () -> sendProbe(queue));
        });
    }

    /// Waits until the groups have consumed what they are owed, and stops the applications. Call once every
    /// transaction is decided.
    void finish() {
        if (groups.isEmpty()) return;
        cluster.archive().ifPresent(SimulatedArchive::heal);
        try {
            demands.await(
                    "the other clients catch up",
                    CATCH_UP_NANOS,
                    () -> groups.stream().allMatch(group -> group.ledger.isSettled()));
        } finally {
            for (var group : groups) group.ledger.checkSettled("after the repair");
        }
        groups.forEach(OtherGroup::stop);
        producer.exit();
        absentee.exit();
        routes.forEach(PolledRoutes::stop);
    }

    private void atAnyTime(Runnable task) {
        world.after(chance.nextLong(cluster.plan().faultNanos() + 1), task);
    }

    private QueueId anyQueue() {
        return new QueueId(any(cluster.initialShards()), topic, chance.nextInt(QUEUE_COUNT));
    }

    private <T> T any(List<T> all) {
        return all.get(chance.nextInt(all.size()));
    }

    private boolean has(Fault fault) {
        return cluster.plan().faults().contains(fault);
    }
}
