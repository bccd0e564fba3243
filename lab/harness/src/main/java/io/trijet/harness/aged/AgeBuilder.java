// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Brings a new cluster to the counts of an `AgeModel`, through its public interfaces, so that the nodes write all
/// files themselves.

record AgeBuilder(AgeModel model, MeasuredNodes nodes, AgedTraffic traffic, Progress progress) {
    private static final int MAX_KEPT_ROUNDS = 64;

    /// Fills the log with messages that have a longer retention, and lets it expire.
    void buildKeptFiles() throws Failure, IOException, InterruptedException {
        long end = model.keptFiles() * model.segmentBytes();
        var segments = new AtomicLong();
        try (var _ = progress.begin("segments to keep", model.keptFiles(), segments::get)) {
            while (segments.get() < model.keptFiles()) {
                traffic.sendKept((int) Math.min(MAX_KEPT_ROUNDS, model.keptFiles() - segments.get()));
                segments.set(nodes.shard().end() / model.segmentBytes());
            }
        }
        // These messages move the log's end well beyond the part that expires.
        traffic.warmUp();
        nodes.expireBelow(end);
        try (var _ = progress.begin(
                "kept files",
                model.keptFiles(),
                () -> nodes.entryCount(nodes.all().getFirst(), "kept"))) {
            nodes.awaitDeleted(end);
        }
    }

    /// Fills the log, with a leadership transfer and a message for every queue in each term.
    void buildLog() throws Failure, IOException, InterruptedException {
        long start = nodes.shard().end();
        var segments = new AtomicLong();
        try (var _ = progress.begin("segments", model.segments(), segments::get)) {
            for (long term = 1; term <= model.terms(); term++) {
                transferLeadership();
                long wanted = model.segments() * term / model.terms();
                traffic.sendKept(1);
                traffic.sendMixed(
                        start + wanted * model.segmentBytes() - nodes.shard().end());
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
