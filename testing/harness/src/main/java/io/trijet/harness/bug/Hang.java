// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.harness.bug.BugResult.Side;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.evidence.Proof;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.failover.ClusterWatchdog;
import io.trijet.harness.failover.LeaderWatch;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;

/// The leader of the first group hangs for a while (SIGSTOP), and producers go on sending.
record Hang(TemporaryCluster cluster, boolean isWatched) {
    private static final String TOPIC = "trijet-hang";
    private static final int QUEUES = 4;
    /// Also long enough for a watchdog to trust its nodes.
    private static final Duration BEFORE = Duration.ofSeconds(4);
    private static final Duration HANGS_FOR = Duration.ofSeconds(10);
    private static final Duration LOOK = Duration.ofMillis(50);

    Side run(String setting, SendingApplication.Pace pace) throws Failure, IOException, InterruptedException {
        var plan = cluster.plan();
        Connections.admin(plan.namesrvAddresses()).createTopic(TOPIC, QUEUES, Permission.READ_WRITE);
        try (var _ = ClusterWatchdog.start(cluster, isWatched);
                var traffic = SendingApplication.start(plan.namesrvAddresses(), TOPIC, SentMessageId.newRun(), pace)) {
            Thread.sleep(BEFORE);
            long failedBefore = traffic.failedCount();
            var leader = new LeaderWatch(cluster)
                    .leader(plan.firstGroup())
                    .orElseThrow(() -> new IOException("nobody leads " + plan.firstGroup()));
            var victim = cluster.process(leader);
            victim.pause();
            long from = System.nanoTime();
            while (System.nanoTime() - from < HANGS_FOR.toNanos()) {
                if (!cluster.process(leader).isAlive()) cluster.restart(leader);
                Thread.sleep(LOOK);
            }
            long to = System.nanoTime();
            long failed = traffic.failedCount() - failedBefore;
            boolean wasKilled = !victim.isAlive();
            if (!wasKilled) victim.resume();
            traffic.stop();
            cluster.bringBack(leader);
            var remark =
                    wasKilled ? "the watchdog killed it, and it was started again" : "it went on by itself after 10 s";
            var sent = traffic.acknowledged();
            var proof = Proof.of(plan, cluster.http(), TOPIC, sent);
            return new Side(setting, sent.size(), proof.lost(), failed, traffic.gapMillis(from, to), remark);
        }
    }
}
