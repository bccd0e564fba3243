// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Ages a cluster through its public interfaces, so that the nodes write all files themselves.
record AgeBuilder(MeasuredNodes nodes, AgedTraffic traffic, Progress progress) {
    private static final int SPARE_SEGMENTS = 2;

    /// Fills the log with messages that have a longer retention, and lets it expire, until there are about `count`
    /// kept files.
    void buildKeptFiles(long count, int bodyBytes) throws Failure, IOException, InterruptedException {
        var sends = traffic.keptSends(bodyBytes);
        long end = count * nodes.segmentBytes();
        var segments = new AtomicLong();
        try (var _ = progress.begin("segments to keep", count, () -> Math.min(count, segments.get()))) {
            while (segments.get() < count + SPARE_SEGMENTS) {
                traffic.send(sends);
                segments.set(nodes.shard().end() / nodes.segmentBytes());
            }
        }
        nodes.expireBelow(end);
        try (var _ = progress.begin(
                "kept files", count, () -> nodes.entryCount(nodes.all().getFirst(), "kept"))) {
            nodes.awaitDeleted(end);
        }
    }

    /// Fills the log, with a leadership transfer and a message for every kept queue in each term.
    void buildLog(AgeModel model) throws Failure, IOException, InterruptedException {
        var tinySends = traffic.keptSends(1);
        long start = nodes.shard().end();
        var segments = new AtomicLong();
        try (var _ = progress.begin("segments", model.segments(), segments::get)) {
            for (long term = 1; term <= model.terms(); term++) {
                transferLeadership();
                long wanted = model.segments() * term / model.terms();
                traffic.send(tinySends);
                traffic.sendMixed(
                        start + wanted * nodes.segmentBytes() - nodes.shard().end());
                segments.set(wanted);
            }
        }
        nodes.cluster().awaitSettled();
    }

    private void transferLeadership() throws Failure, InterruptedException {
        Polling.retry(MeasuredNodes.TIMEOUT, MeasuredNodes.POLL, () -> {
            try {
                nodes.cluster()
                        .http()
                        .transfer(
                                nodes.leader(),
                                nodes.brokerName(),
                                nodes.follower().name(),
                                MeasuredNodes.TIMEOUT);
            } catch (IOException | NodeApiClient.Rejected e) {
                throw new Failure(
                        ExitCode.TRY_AGAIN,
                        "a leadership transfer failed: " + e.getMessage(),
                        "the machine may be overloaded; retry",
                        e);
            }
        });
    }
}
