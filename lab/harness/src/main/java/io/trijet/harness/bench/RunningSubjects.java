// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static io.trijet.harness.bench.TurnLoad.ASYNC;
import static io.trijet.harness.bench.TurnLoad.CONSUMERS;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.earlier.EarlierBuild;
import io.trijet.harness.peer.KafkaCluster;
import io.trijet.harness.peer.PeerOption;
import io.trijet.harness.peer.PeerProduct;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan.Variant;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Starts the clusters and clients of `bench turns`, and stops all of them when it is closed. Used by one thread.
final class RunningSubjects implements AutoCloseable {
    /// The number of queues per shard, equal to the default of `bench`.
    private static final int QUEUES = 8;

    private final List<TurnLoad> loads;
    private final boolean isLean;
    private final Path below;
    private final Output output;
    private final Map<String, NodeCommand> earlierNodes = new HashMap<>();
    private final ArrayDeque<Runnable> closing = new ArrayDeque<>();

    /// A cluster with its topics and clients. `special` has the loads that `producer` alone does not send.
    record Started(BenchSubject subject, BenchTarget target, Load producer, Map<TurnLoad, Load> special) {
        Load load(TurnLoad load) {
            return special.getOrDefault(load, producer);
        }
    }

    RunningSubjects(List<TurnLoad> loads, boolean isLean, Path below, Output output) {
        this.loads = loads;
        this.isLean = isLean;
        this.below = below;
        this.output = output;
    }

    /// Builds the subject's commit, if it names one. Call it before any cluster starts, because a build can fail,
    /// and its training needs the machine.
    void build(BenchSubject subject) throws Failure, InterruptedException {
        if (subject.commit().isEmpty()) return;
        output.report("preparing " + subject.name() + " ...");
        var build = EarlierBuild.of(
                EarlierBuild.checkout(subject.name()), subject.commit().get());
        earlierNodes.put(subject.name(), build.trainedNodes());
    }

    Started start(BenchSubject subject) throws Failure, InterruptedException {
        output.report("starting " + subject.name() + " ...");
        return switch (subject.product()) {
            case TRIJET -> startTrijet(subject);
            case ROCKETMQ -> startRocketMq(subject);
            case KAFKA -> startKafka(subject);
            case FLOOR -> startFloor(subject);
        };
    }

    private Started startTrijet(BenchSubject subject) throws Failure, InterruptedException {
        var nodes = subject.commit().isEmpty()
                ? NodeCommand.ofThisProcess()
                : Objects.requireNonNull(earlierNodes.get(subject.name()));
        return withClients(subject, BenchTarget.start(subject.shape(), below, subject.settings(), nodes));
    }

    private Started withClients(BenchSubject subject, BenchTarget target) throws Failure, InterruptedException {
        closing.push(target::close);
        var admin = Connections.admin(target.nameServers());
        for (var topic : loads.stream().map(TurnLoad::topic).distinct().toList()) Topics.create(admin, topic, QUEUES);
        if (isLean) return new Started(subject, target, closedLater(new LeanLoad(admin)), Map.of());
        return withOfficialClients(subject, target);
    }

    private Started withOfficialClients(BenchSubject subject, BenchTarget target) throws Failure {
        var producer = closedLater(OfficialLoad.start(target, false));
        var special = new EnumMap<>(Map.of(ASYNC, producer.asynchronous()));
        if (hasConsumer(subject))
            special.put(CONSUMERS, closedLater(ConsumedLoad.start(producer, target, CONSUMERS.topic())));
        return new Started(subject, target, producer, special);
    }

    private boolean hasConsumer(BenchSubject subject) {
        return loads.contains(CONSUMERS) && CONSUMERS.appliesTo(subject);
    }

    private Started startRocketMq(BenchSubject subject) throws Failure, InterruptedException {
        var jars = PeerOption.jars(PeerProduct.ROCKETMQ, output);
        var cluster = RocketMqCluster.start(
                subject.rocketMqMode(), subject.shape().flush(), Variant.TAKING_TURNS, below, jars);
        var started = withClients(subject, BenchTarget.of(cluster));
        // The cluster closes before its client, which would wait for each suspended broker to unregister it.
        closing.push(cluster::close);
        return started;
    }

    private Started startKafka(BenchSubject subject) throws Failure, InterruptedException {
        var jars = PeerOption.jars(PeerProduct.KAFKA, output);
        var cluster = KafkaCluster.start(below, jars, QUEUES, subject.shape().flush());
        closing.push(cluster::close);
        var producer = closedLater(KafkaLoad.start(cluster, jars, TurnLoad.THREADS.topic(), QUEUES));
        var special = new EnumMap<>(Map.of(ASYNC, producer.asynchronous()));
        if (hasConsumer(subject)) special.put(CONSUMERS, closedLater(ConsumedLoad.start(producer, CONSUMERS.topic())));
        return new Started(subject, BenchTarget.of(cluster), producer, special);
    }

    private Started startFloor(BenchSubject subject) throws Failure {
        var options = subject.floorOptions();
        if (!options.isOfficial()) {
            var load = closedLater(FloorLoad.start(below, options));
            return new Started(subject, load.target(), load, Map.of());
        }
        var floor = FloorProcess.start(below, options);
        closing.push(floor::close);
        var nameServer = FloorNameServer.start(floor, QUEUES);
        closing.push(nameServer::close);
        return withOfficialClients(subject, floor.target(nameServer.address()));
    }

    private <L extends Load> L closedLater(L load) {
        closing.push(load::close);
        return load;
    }

    /// Stops all clients and clusters in reverse order, even if stopping one of them fails.
    @Override
    public void close() {
        if (closing.isEmpty()) return;
        try {
            closing.pop().run();
        } finally {
            close();
        }
    }
}
