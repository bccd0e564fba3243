// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.api.answer.NodeAccount;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.failover.TermLeaders;
import io.trijet.harness.rounds.RepeatedTask;
import io.trijet.harness.workload.SendingApplication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Observer of all nodes: asks twice a second who leads in which term, who did, and whether it had a replica.
final class TermWatch implements AutoCloseable {
    private static final Duration REST = Duration.ofMillis(500);

    private final TemporaryCluster cluster;
    private final TermLeaders leaders = new TermLeaders();
    private final RepeatedTask looks = RepeatedTask.resting(REST, "term-watch", this::look);
    private final Map<String, Long> latest = new HashMap<>();
    private boolean wasLeaderAlone;

    private TermWatch(TemporaryCluster cluster) {
        this.cluster = cluster;
    }

    static TermWatch start(TemporaryCluster cluster) {
        var watch = new TermWatch(cluster);
        watch.looks.start();
        return watch;
    }

    private synchronized void look() throws InterruptedException {
        for (var node : cluster.plan().nodes())
            for (var group : cluster.replication(node).map(NodeAccount::groups).orElse(List.of())) {
                leaders.note(node.name(), group);
                latest.merge(group.group(), group.term(), Math::max);
                wasLeaderAlone |= group.leads() && group.acknowledgement().equals("STORED_ONLY");
            }
    }

    /// True if a leader said that it had no replica to make anything safe.
    synchronized boolean wasLeaderAlone() {
        return wasLeaderAlone;
    }

    /// How many terms there have been, of all groups together, as of now: at least one for each leader.
    synchronized long opened() throws InterruptedException {
        look();
        return latest.values().stream().mapToLong(term -> term).sum();
    }

    /// Terms in which more than one node led, as of now.
    synchronized List<String> contested() throws InterruptedException {
        look();
        return leaders.contested();
    }

    @Override
    public void close() {
        looks.close();
    }

    /// Check that a cluster keeps its leaders and serves its producers while it is short of something. One thread.
    ///
    /// In the first minute it may find out how patient it has to be.
    record StabilityCheck(TermWatch terms, SendingApplication producers) {
        private static final Duration FINDS_OUT = Duration.ofMinutes(1);
        private static final long CHANGES_PER_MINUTE = 2;

        /// Lets `time` pass, and says what was wrong meanwhile. `tell` hears the figures.
        List<String> judge(Duration time, RunLog runLog) throws InterruptedException {
            long refusedBefore = producers.failedCount();
            long began = terms.opened();
            Thread.sleep(FINDS_OUT);
            long opened = terms.opened();
            long from = System.nanoTime();
            Thread.sleep(time.minus(FINDS_OUT));
            long changes = terms.opened() - opened;
            double minutes = (System.nanoTime() - from) / (double) TimeUnit.MINUTES.toNanos(1);
            long refused = producers.failedCount() - refusedBefore;
            runLog.note(String.format(
                    "terms opened: %d in the first minute, %d in the %.1f minutes after it; sends not acknowledged: %d",
                    opened - began, changes, minutes, refused));
            var wrong = new ArrayList<String>();
            if (changes > Math.ceil(CHANGES_PER_MINUTE * minutes))
                wrong.add(changes + " terms were opened in " + Math.round(minutes * 60) + " s after the first minute");
            if (refused > 0) wrong.add(refused + " sends were not acknowledged");
            return wrong;
        }
    }
}
