// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.Optional;

/// One benchmark run on a temporary cluster.
public final class SpeedPass {
    private static final String TOPIC = "trijet-bench";
    private static final int QUEUES = 8;
    private static final long MAXIMUM_WARM_UP = 50_000;

    private SpeedPass() {}

    /// The load of one benchmark run: `messages` messages of `bodyBytes` each, with `inFlight` concurrent sends.
    /// `isLean` selects the minimal built-in client.
    public record Options(long messages, int bodyBytes, int inFlight, boolean isLean) {}

    /// Measures a temporary Trijet cluster or, if `rocketMq` names a jar directory, the equivalent Apache RocketMQ
    /// cluster.
    public static BenchReport run(
            ClusterShape shape, Path below, Optional<Path> rocketMq, Options options, Progress progress)
            throws Failure, InterruptedException {
        try (var target = rocketMq.isPresent()
                ? BenchTarget.of(RocketMqCluster.start(shape, below, rocketMq.get()))
                : BenchTarget.start(shape, below, ClusterSecurity.NONE)) {
            return run(target, options, progress);
        }
    }

    /// Measures a target after a warm-up of a quarter as many messages, up to `MAXIMUM_WARM_UP`.
    private static BenchReport run(BenchTarget target, Options options, Progress progress)
            throws Failure, InterruptedException {
        var plan = new LoadPlan(TOPIC, options.messages(), options.bodyBytes(), 1, options.inFlight(), 0);
        var admin = Connections.admin(target.nameServers());
        Topics.create(admin, plan, QUEUES, Progress.NONE);
        try (var load = options.isLean() ? new LeanLoad(admin) : OfficialLoad.start(target, false)) {
            long warmUp = Math.min(MAXIMUM_WARM_UP, options.messages() / 4);
            var machine = BenchReport.Machine.here();
            return new BenchRun(target, load, plan, warmUp, progress, Optional.empty(), machine).measure("");
        }
    }
}
