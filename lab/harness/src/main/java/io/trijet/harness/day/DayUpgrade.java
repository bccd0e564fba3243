// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.api.answer.AnswerJson;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.promise.RunTimeline.Nature;
import io.trijet.harness.trial.Trial;
import java.io.IOException;
import java.util.Optional;

/// The procedure of `docs/upgrade.md` on a day's cluster, which has started with an earlier build. Single-threaded.
///
/// HAProxy keeps its configuration, because the manual does not ask for a new one.
final class DayUpgrade {
    private final Trial trial;
    private final DayCluster cluster;
    private final UpgradeBuilds builds;
    private final UpgradeProgress first;
    private UpgradeProgress latest;

    /// Throws unless all nodes run the earlier version.
    DayUpgrade(Trial trial, DayCluster cluster, UpgradeBuilds builds) throws ClusterException, InterruptedException {
        this.trial = trial;
        this.cluster = cluster;
        this.builds = builds;
        first = progress(cluster);
        latest = first;
        require(first.mismatch(builds.oldVersion()));
        trial.log().note("the nodes run " + builds.oldVersion() + " at feature level " + first.featureLevel());
    }

    /// Returns what decides the limit while the nodes are replaced.
    Nature nature() {
        return Nature.ofPlannedActionAt(first.featureLevel());
    }

    /// Drains each node and restarts it with this build, and checks that all run the new version.
    void replaceNodes() throws ClusterException, IOException, InterruptedException {
        trial.cluster().processes().install(NodeCommand.ofThisProcess().withQuickCompiler());
        for (var node : cluster.plan().nodes()) {
            trial.log().note("  of " + node.name());
            cluster.restart(node);
        }
        latest = progress(cluster);
        require(latest.mismatch(builds.newVersion()));
    }

    void finish() throws ClusterException, InterruptedException {
        cluster.operator().run("upgrade", "--finish");
        requireFinished();
        trial.log().note("  the nodes run " + builds.newVersion() + " at feature level " + latest.featureLevel());
    }

    /// Throws unless every member runs this build's version, and uses its newest feature level.
    void requireFinished() throws ClusterException, InterruptedException {
        latest = progress(cluster);
        require(latest.mismatch(builds.newVersion()));
        cluster.awaitNewestFeatureLevel();
    }

    DayResult.Upgrade result() {
        return new DayResult.Upgrade(
                builds.commit(), first.versions(), first.featureLevel(), latest.versions(), latest.featureLevel());
    }

    private static UpgradeProgress progress(DayCluster cluster) throws ClusterException, InterruptedException {
        return AnswerJson.MAPPER.readValue(cluster.operator().query("upgrade", "-o", "json"), UpgradeProgress.class);
    }

    private static void require(Optional<String> mismatch) throws ClusterException {
        if (mismatch.isPresent()) throw new ClusterException(mismatch.get(), "");
    }
}
