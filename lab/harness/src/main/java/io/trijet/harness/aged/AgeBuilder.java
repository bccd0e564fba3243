// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.disk.LiveFiles;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Ages a cluster through its public interfaces, so that the nodes write all files themselves.
record AgeBuilder(MeasuredNodes nodes, AgedTraffic traffic, Progress progress) {
    private static final int SPARE_SEGMENTS = 2;

    /// Enough rounds for twice the index entries that a node holds in memory.
    private static final int MAX_FLUSH_ROUNDS = 330;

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
                nodes.transferTo(nodes.follower());
                long wanted = model.segments() * term / model.terms();
                traffic.send(tinySends);
                traffic.sendMixed(
                        start + wanted * nodes.segmentBytes() - nodes.shard().end());
                segments.set(wanted);
            }
        }
        nodes.settle();
        flushIndexes();
    }

    /// Sends until the leader has written an index file. Otherwise the entries in memory, which take heap and are
    /// replayed by a start, would differ between ages by chance.
    private void flushIndexes() throws Failure, IOException, InterruptedException {
        var before = indexFiles();
        for (int round = 0; round < MAX_FLUSH_ROUNDS && before.containsAll(indexFiles()); round++)
            traffic.sendTinyBatches();
    }

    private List<Path> indexFiles() {
        return LiveFiles.below(nodes.directory(nodes.all().getFirst(), "queues"))
                .filter(file -> Character.isDigit(file.toFile().getName().charAt(0)))
                .toList();
    }
}
