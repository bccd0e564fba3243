// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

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

/// Starts the clusters and clients of `bench turns`, and stops all of them when it is closed. Used by one thread.
final class RunningSubjects implements AutoCloseable {
    /// The number of queues per shard, equal to the default of `bench`.
    private static final int QUEUES = 8;

    private final LoadPlan plan;
    private final boolean isLean;
    private final Path below;
    private final Output output;
    private final ArrayDeque<Runnable> closing = new ArrayDeque<>();

    /// A cluster with its topic, and the client that sends to it.
    record Started(BenchTarget target, Load load) {}

    RunningSubjects(LoadPlan plan, boolean isLean, Path below, Output output) {
        this.plan = plan;
        this.isLean = isLean;
        this.below = below;
        this.output = output;
    }

    Started start(BenchSubject subject) throws Failure, InterruptedException {
        output.report("starting " + subject.name() + " ...");
        return switch (subject.product()) {
            case TRIJET -> withClient(BenchTarget.start(subject.shape(), below, subject.settings()));
            case ROCKETMQ -> startRocketMq(subject);
            case KAFKA -> startKafka(subject);
            case FLOOR -> startFloor(subject.floorOptions());
        };
    }

    private Started withClient(BenchTarget target) throws Failure, InterruptedException {
        closing.push(target::close);
        var admin = Connections.admin(target.nameServers());
        Topics.create(admin, plan, QUEUES, Progress.NONE);
        return started(target, isLean ? new LeanLoad(admin) : OfficialLoad.start(target, false));
    }

    private Started startRocketMq(BenchSubject subject) throws Failure, InterruptedException {
        var jars = PeerOption.jars(PeerProduct.ROCKETMQ, output);
        var cluster = RocketMqCluster.start(
                subject.rocketMqMode(), subject.shape().flush(), Variant.TAKING_TURNS, below, jars);
        var started = withClient(BenchTarget.of(cluster));
        // The cluster closes before its client, which would wait for each suspended broker to unregister it.
        closing.push(cluster::close);
        return started;
    }

    private Started startKafka(BenchSubject subject) throws Failure, InterruptedException {
        var jars = PeerOption.jars(PeerProduct.KAFKA, output);
        var cluster = KafkaCluster.start(below, jars, QUEUES, subject.shape().flush());
        closing.push(cluster::close);
        return started(BenchTarget.of(cluster), KafkaLoad.start(cluster, jars, plan.topic(), QUEUES));
    }

    private Started startFloor(FloorOptions options) throws Failure {
        if (!options.isOfficial()) {
            var load = FloorLoad.start(below, options);
            return started(load.target(), load);
        }
        var floor = FloorProcess.start(below, options);
        closing.push(floor::close);
        var nameServer = FloorNameServer.start(floor, QUEUES);
        closing.push(nameServer::close);
        var target = floor.target(nameServer.address());
        return started(target, OfficialLoad.start(target, false));
    }

    private Started started(BenchTarget target, Load load) {
        closing.push(load::close);
        return new Started(target, load);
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
