// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.NodeStatus;
import io.trijet.api.answer.ReplicationReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet upgrade`: shows the progress of an upgrade, and finishes it.
@Command(
        name = "upgrade",
        header = "Show the nodes' versions; finish an upgrade",
        description = {
            "Shows the version of each node. Exit code 0:" + " nothing is left to do, 1: the upgrade is not finished.",
            "With --finish the cluster starts using the features that only the new"
                    + " version supports. Until then it can be rolled back to the previous version,"
                    + " node by node; afterwards nodes of that version are rejected."
        })
public final class UpgradeCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// The feature level assumed for versions that do not report one.
    private static final int FIRST_LEVEL = 1;

    @Mixin
    private CommandContext context = new CommandContext();

    @Option(names = "--finish", description = "finish the upgrade, once every node has the new version")
    private boolean finish;

    /// The progress of an upgrade. `featureLevel` is the cluster's level. A node that does not respond has an empty
    /// version.
    record Progress(int featureLevel, boolean finished, List<Version> nodes) {}

    record Version(String node, String version, int newestFeatureLevel) {}

    @Override
    public Integer call() throws Failure, InterruptedException {
        var nodes = context.nodes();
        if (finish) finish(nodes);
        var progress = progress(nodes);
        context.output.print(progress, () -> toText(progress));
        return progress.finished() ? ExitCode.DONE : ExitCode.NO;
    }

    private static void finish(Nodes nodes) throws Failure, InterruptedException {
        try (var node = nodes.toLeader(ReplicationReport::newestFeatureLevel)
                .orElseThrow(() -> new Failure(
                        ExitCode.TRY_AGAIN, "no responding node has the new version", "upgrade the nodes first"))) {
            node.post("/v1/upgrade/finish", Map.of(), TIMEOUT);
        }
    }

    private static Progress progress(Nodes nodes) throws Failure, InterruptedException {
        var versions = new ArrayList<Version>();
        int level = FIRST_LEVEL;
        for (var node : nodes.all()) {
            var page = Nodes.status(node.http());
            var replication = Nodes.replication(node.http());
            level = Math.max(
                    level, replication.map(ReplicationReport::featureLevel).orElse(FIRST_LEVEL));
            versions.add(new Version(
                    node.node(),
                    page.map(NodeStatus::version).orElse(""),
                    replication.map(ReplicationReport::newestFeatureLevel).orElse(FIRST_LEVEL)));
        }
        int newest =
                versions.stream().mapToInt(Version::newestFeatureLevel).max().orElse(FIRST_LEVEL);
        return new Progress(level, level == newest, versions);
    }

    private static String toText(Progress progress) {
        var table = CommandContext.table(
                progress.nodes(),
                List.of("NODE", "VERSION", "SUPPORTED FEATURE LEVEL"),
                (lines, node) -> lines.row(
                        node.node(),
                        node.version().isEmpty() ? "no answer" : node.version(),
                        node.version().isEmpty() ? "-" : node.newestFeatureLevel()));
        return table + "the cluster has feature level " + progress.featureLevel()
                + (progress.finished()
                        ? ": nothing is left to do\n"
                        : ": run 'trijet upgrade --finish' once every node supports a higher one\n");
    }
}
