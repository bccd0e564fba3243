// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.disk.CacheEviction;
import io.trijet.harness.disk.LiveFiles;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Ages a cluster of three nodes, and measures it. Owned by one thread.
final class AgedClusterRun {
    static final int NODES = 3;
    private static final String RUNNING_HEAP = "live heap while running, MiB";
    private static final String STARTED_HEAP = "live heap after a start, MiB";
    private static final String FLUSHED_HEAP = "live heap after a clean restart, MiB";
    static final String START = "start of all nodes until in sync, s";

    /// One pull's messages are sent in a row. Otherwise it would open a small segment for each, as no real pull
    /// does.
    private static final int SPARSE_BURST = 32;

    /// The time for work that follows an event, such as saving the durable mark or trimming the indexes.
    private static final Duration AFTERMATH = Duration.ofSeconds(2);

    private final AgedBench bench;
    private final AgeModel model;
    private final MeasuredNodes nodes;
    private final TemporaryCluster cluster;
    private final AgedTraffic traffic;
    private final AgedReport.Column general;

    private AgedClusterRun(AgedBench bench, AgeModel model, MeasuredNodes nodes) {
        this.bench = bench;
        this.model = model;
        this.nodes = nodes;
        this.cluster = nodes.cluster();
        this.traffic = new AgedTraffic(nodes, SPARSE_BURST);
        this.general = bench.report().column(model.name());
    }

    static void run(AgedBench bench, AgeModel model) throws Failure, IOException, InterruptedException {
        var shape = new ClusterShape(ClusterMode.RAFT, NODES, 1, ClusterPlan.Flush.SYNC);
        bench.report().column(model.name()).announce("building a cluster of " + shape.describe() + " ...");
        try (var nodes = MeasuredNodes.start(shape, bench.disk().directory(), AgeModel.SEGMENT_BYTES)) {
            var run = new AgedClusterRun(bench, model, nodes);
            nodes.keepLogsOnFailure(run::build);
            nodes.keepLogsOnFailure(run::measure);
        }
    }

    /// Reports how heap and start time grow from one age to another.
    static void compare(AgedReport report, List<Duration> latencies, AgeModel young, AgeModel old) {
        var subject = old.name() + " / " + young.name();
        for (var latency : Stream.concat(Stream.of(Duration.ZERO), latencies.stream())
                .distinct()
                .toList()) {
            for (var what : List.of(RUNNING_HEAP, STARTED_HEAP, FLUSHED_HEAP, START)) {
                var before = report.column(young.name(), latency).find(what);
                var after = report.column(old.name(), latency).find(what);
                if (before.isPresent() && after.isPresent())
                    report.column(subject, latency)
                            .add(what.replaceFirst(", .*", ", ratio"), after.get() / before.get());
            }
        }
    }

    private void build() throws Failure, IOException, InterruptedException {
        long began = System.nanoTime();
        var builder = new AgeBuilder(nodes, traffic, bench.progress());
        traffic.createTopics(model.keptTopics(), model.bulkTopics());
        if (model.keptFiles() > 0) builder.buildKeptFiles(model.keptFiles(), AgeModel.KEPT_BODY_BYTES);
        builder.buildLog(model);
        var leader = nodes.leader();
        general.add("time to build, s", (System.nanoTime() - began) / 1e9);
        general.add("segments", nodes.entryCount(leader, "log"));
        general.add("kept files", nodes.entryCount(leader, "kept"));
        general.add("queue index files", nodes.entryCount(leader, "queues"));
        general.add("queues", traffic.queueCount());
        general.add("terms", (double) nodes.term());
        general.add("data per node, MiB", LiveFiles.bytesBelow(leader.data()) / AgedReport.MIB);
    }

    /// Runs the selected parts. Those that need warm JVMs come first, and the rebuild, which destroys a replica,
    /// comes last.
    private void measure() throws Failure, IOException, InterruptedException {
        if (bench.parts().contains(AgedPart.BACKLOG))
            new BacklogRun(bench, model.name(), nodes, traffic.sparseCount()).measure();
        for (var latency : bench.latenciesOf(AgedPart.DELETION)) measureDeletion(latency);
        general.add(RUNNING_HEAP, nodes.liveHeapMebibytes(nodes.leader()));
        for (var latency : bench.latenciesOf(AgedPart.FAILOVER)) measureFailover(latency);
        for (var latency : bench.latenciesOf(AgedPart.START)) measureStart(latency);
        if (bench.parts().contains(AgedPart.START)) measureFlushedHeap();
        if (bench.parts().contains(AgedPart.DAMAGE)) measureDamage();
        nodes.settle();
        var replica = nodes.follower();
        for (var latency : bench.latenciesOf(AgedPart.REBUILD)) measureRebuild(replica, latency);
    }

    private void measureDeletion(Duration latency) throws Failure, IOException, InterruptedException {
        general.announce("waiting for retention ...");
        nodes.evict();
        long position = nodes.shard().start() + AgeModel.SEGMENT_BYTES;
        bench.measure(
                model.name(),
                latency,
                column -> PacedProducer.report(nodes, column, "deletion", () -> {
                    nodes.expireBelow(position);
                    nodes.awaitDeleted(position);
                    Thread.sleep(AFTERMATH);
                    column.add(
                            "segments deleted",
                            1 + (double) (nodes.shard().start() - position) / AgeModel.SEGMENT_BYTES);
                }));
    }

    private void measureFailover(Duration latency) throws Failure, IOException, InterruptedException {
        nodes.settle();
        nodes.evict();
        var leader = cluster.process(nodes.leader());
        bench.measure(model.name(), latency, column -> {
            var sends = PacedProducer.measure(nodes, () -> {
                leader.kill();
                Thread.sleep(AFTERMATH);
            });
            column.add("failover, longest send in ms", sends.longestMillis());
        });
        cluster.bringBack();
    }

    private void measureStart(Duration latency) throws Failure, IOException, InterruptedException {
        for (var node : nodes.all()) cluster.process(node).kill();
        bench.disk().evictClosed(cluster.path());
        bench.measure(model.name(), latency, column -> {
            long began = System.nanoTime();
            cluster.bringBack();
            column.add(START, (System.nanoTime() - began) / 1e9);
            column.add(STARTED_HEAP, nodes.liveHeapMebibytes(nodes.follower()));
        });
    }

    /// Measures a follower after a clean stop, which writes all index entries. Those in memory take up to several
    /// MiB at any age, and would otherwise differ by chance.
    private void measureFlushedHeap() throws Failure, IOException, InterruptedException {
        nodes.settle();
        var node = nodes.follower();
        cluster.process(node).stop(MeasuredNodes.TIMEOUT);
        cluster.bringBack();
        general.add(FLUSHED_HEAP, nodes.liveHeapMebibytes(node));
    }

    /// Restarts a follower twice: intact, and with a flipped bit in its last segment, which a start verifies.
    private void measureDamage() throws Failure, IOException, InterruptedException {
        nodes.settle();
        var node = nodes.follower();
        cluster.process(node).kill();
        general.add("read by a start, MiB", mebibytesReadByStart(node));
        long last = nodes.shard(node).persistedEnd() - 1;
        Thread.sleep(AFTERMATH);
        cluster.process(node).kill();
        flipBit(nodes.segmentAt(node, last), last % AgeModel.SEGMENT_BYTES / 2);
        general.add("read by a start after a flipped bit, MiB", mebibytesReadByStart(node));
    }

    private static void flipBit(Path segment, long offset) throws IOException {
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(offset);
            int intact = file.readByte();
            file.seek(offset);
            file.write(intact ^ 1);
        }
    }

    private double mebibytesReadByStart(NodePlan node) throws Failure, IOException, InterruptedException {
        CacheEviction.evict(node.data(), _ -> true, List.of());
        cluster.bringBack();
        nodes.await(
                "the repair",
                MeasuredNodes.POLL,
                () -> nodes.shard(node).damage().isEmpty());
        return ProcessUsage.diskReadBytes(cluster.process(node).pid()) / AgedReport.MIB;
    }

    /// Measures the beginning of a rebuild. A whole one would take minutes, and mostly measure the opening of small
    /// files.
    private void measureRebuild(NodePlan replica, Duration latency) throws Failure, IOException, InterruptedException {
        traffic.warmUp();
        nodes.evict();
        cluster.loseDisk(replica);
        bench.measure(model.name(), latency, column -> {
            cluster.restart(replica);
            // The JVM's start is not measured, because it would not take CPU time from the leader's machine.
            nodes.shard(replica);
            PacedProducer.report(
                    nodes,
                    column,
                    "replica rebuild",
                    () -> Polling.until(bench.window(), MeasuredNodes.POLL, cluster::isSettled));
            column.add("rebuilt meanwhile, MiB", LiveFiles.bytesBelow(replica.data()) / AgedReport.MIB);
        });
    }
}
