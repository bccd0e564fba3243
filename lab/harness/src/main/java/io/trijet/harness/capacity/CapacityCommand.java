// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.capacity;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.cluster.TemporaryPlace;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet bench capacity`: measures the cost of many topics and consumer groups.
@Command(
        name = "capacity",
        description = {
            "Fills a temporary cluster (raft, three nodes) with topics, consumer groups and offsets,"
                    + " and measures status queries, topic creation, leader changes,"
                    + " restarts and a node replacement. Exit code 0 if there was no unplanned leader change."
        })
public final class CapacityCommand implements Callable<Integer> {
    @Mixin
    private Output output = new Output();

    @Option(names = "--topics", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int topics = 20_000;

    @Option(
            names = "--consumer-groups",
            paramLabel = "N",
            description = "number of consumer groups, each with an offset in"
                    + " every queue of one topic (default: ${DEFAULT-VALUE})")
    private int groups = 20_000;

    @Option(
            names = "--queues",
            paramLabel = "N",
            description = "queues per topic on each of three broker names (default: ${DEFAULT-VALUE})")
    private int queues = 4;

    @Mixin
    private TemporaryPlace place = new TemporaryPlace();

    @Override
    public Integer call() throws Failure, InterruptedException {
        var contents = Failure.checked(() -> new Contents(topics, groups, queues), "./trijet bench capacity --help");
        var shape = ClusterShape.of(ClusterMode.RAFT, ClusterPlan.Flush.SYNC);
        output.report("starting a cluster of " + shape.describe() + " ...");
        try (var cluster = TemporaryCluster.start(shape, place.path(), "trijet-capacity-", contents.settings())) {
            var admin = Connections.admin(cluster.plan().namesrvAddresses());
            var outcome = new CapacityRun(cluster, contents, admin, output::report).measure();
            var report = new CapacityReport(
                    output.originalCommand(),
                    String.format(
                            Locale.ROOT,
                            "%,d topics and %,d consumer groups, %d queues per topic, %s",
                            topics,
                            groups,
                            queues,
                            shape.describe()),
                    Runtime.getRuntime().availableProcessors() + " processors, heap per node "
                            + NodeCommand.ofThisProcess().heap(),
                    outcome.rows(),
                    outcome.changes());
            output.print(report, report::toText);
            return outcome.changes() == 0 ? ExitCode.DONE : ExitCode.NO;
        }
    }
}
