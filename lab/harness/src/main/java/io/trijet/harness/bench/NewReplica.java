// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Locale;

/// Background load: a node loses its disk and replicates the whole log while producers send.
final class NewReplica implements BackgroundLoad {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final TemporaryCluster cluster;
    private final BackgroundLoad log;
    private final long mebibytes;
    private final NodePlan node;
    private final Thread watching = Thread.ofVirtual().name("new-replica").unstarted(this::watch);
    private long beganNanos;
    private volatile long tookNanos;

    /// Creates a background load in which a new replica catches up. Beforehand, the load `log` fills the cluster
    /// with the data to replicate, whose size is `mebibytes`.
    NewReplica(TemporaryCluster cluster, BackgroundLoad log, long mebibytes) {
        this.cluster = cluster;
        this.log = log;
        this.mebibytes = mebibytes;
        node = cluster.plan().nodes().getLast();
    }

    @Override
    public void prepare() throws Failure, InterruptedException {
        if (cluster.plan().nodes().size() < 3)
            throw new Failure(
                    ExitCode.USAGE,
                    "the cluster needs at least three nodes to keep running without one",
                    "--mode raft");
        log.prepare();
    }

    @Override
    public void begin() throws Failure, InterruptedException {
        cluster.loseDisk(node);
        cluster.restart(node);
        beganNanos = System.nanoTime();
        watching.start();
    }

    private void watch() {
        try {
            while (!cluster.isSettled()) Thread.sleep(POLL_INTERVAL);
            tookNanos = System.nanoTime() - beganNanos;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String summary() {
        boolean isOver = tookNanos > 0;
        double seconds = (isOver ? tookNanos : System.nanoTime() - beganNanos) / 1e9;
        return isOver
                ? String.format(
                        Locale.ROOT,
                        "%s replicated %d MiB in %.1f s after its start: %.0f MiB/s",
                        node.name(),
                        mebibytes,
                        seconds,
                        mebibytes / seconds)
                : String.format(
                        Locale.ROOT,
                        "%s had not replicated %d MiB after %.0f s: increase --messages",
                        node.name(),
                        mebibytes,
                        seconds);
    }

    @Override
    public void close() {
        watching.interrupt();
        log.close();
    }
}
