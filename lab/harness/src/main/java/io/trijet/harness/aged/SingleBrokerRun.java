// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.disk.DiskSpeed;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// Measures one broker with large segments and the disk to itself: the backlog for both products, and Trijet's copy of
/// a sparse topic. Neither product waits for fsync.
record SingleBrokerRun(AgedBench bench) {
    private static final String TRIJET = "one Trijet node";
    private static final String ROCKETMQ = "one RocketMQ broker";
    static final ClusterShape SHAPE = ClusterShape.of(ClusterMode.SINGLE, ClusterPlan.Flush.ASYNC);
    private static final long SEGMENT_BYTES = 256L << 20;
    private static final long STEP_BYTES = 2L << 20;
    private static final int BULK_TOPICS = 1;
    private static final Duration POLL = Duration.ofMillis(2);

    /// Returns the size of the log: a segment to copy for each latency, and part of another.
    static long logBytes(int latencyCount) {
        return latencyCount * SEGMENT_BYTES + SEGMENT_BYTES / 8 * latencyCount;
    }

    void measureTrijet(Map<Duration, DiskSpeed> speeds) throws Failure, IOException, InterruptedException {
        bench.report().column(TRIJET).announce("starting ...");
        try (var nodes = MeasuredNodes.start(SHAPE, bench.disk().directory(), SEGMENT_BYTES)) {
            nodes.keepLogsOnFailure(() -> {
                var traffic = fill(nodes);
                double messagesPerByte =
                        (double) traffic.sparseCount() / nodes.shard().end();
                traffic.keepSparse();
                if (bench.parts().contains(AgedPart.SINGLE))
                    new BacklogRun(bench, TRIJET, nodes, traffic.sparseCount()).measure();
                for (var latency : bench.latenciesOf(AgedPart.COPY))
                    measureCopy(nodes, latency, Objects.requireNonNull(speeds.get(latency)), messagesPerByte);
            });
        }
    }

    void measureRocketMq(Path jars) throws Failure, IOException, InterruptedException {
        bench.report().column(ROCKETMQ).announce("starting ...");
        try (var cluster = RocketMqCluster.start(SHAPE, bench.disk().directory(), jars)) {
            var broker = new MeasuredBroker.RocketMq(cluster);
            new BacklogRun(bench, ROCKETMQ, broker, fill(broker).sparseCount()).measure();
        }
    }

    private AgedTraffic fill(MeasuredBroker broker) throws Failure, IOException, InterruptedException {
        var traffic = new AgedTraffic(broker, 1);
        traffic.createTopics(0, BULK_TOPICS);
        long bytes = logBytes(bench.latencies().size());
        var sent = new AtomicLong();
        try (var _ = bench.progress().begin("MiB", bytes >> 20, () -> sent.get() >> 20)) {
            for (; sent.get() < bytes; sent.addAndGet(STEP_BYTES)) traffic.sendMixed(STEP_BYTES);
        }
        traffic.warmUp();
        return traffic;
    }

    /// Times the copy from the creation of its file to the deletion of the segment.
    private void measureCopy(MeasuredNodes nodes, Duration latency, DiskSpeed speed, double messagesPerByte)
            throws Failure, IOException, InterruptedException {
        var node = nodes.leader();
        long start = nodes.shard().start();
        int files = nodes.entryCount(node, "kept");
        nodes.evict();
        bench.measure(TRIJET, latency, column -> {
            column.announce("waiting for retention ...");
            nodes.expireBelow(start + SEGMENT_BYTES);
            nodes.await("the copy's start", POLL, () -> nodes.entryCount(node, "kept") > files);
            long began = System.nanoTime();
            nodes.await("the copy's end", POLL, () -> !Files.exists(nodes.segmentAt(node, start)));
            double bytesPerSecond = SEGMENT_BYTES * 1e9 / (System.nanoTime() - began);
            column.add("sparse copy, messages/s", bytesPerSecond * messagesPerByte);
            column.add("sparse copy, MiB of log/s", bytesPerSecond / AgedReport.MIB);
            column.add("sparse copy / sequential reads", bytesPerSecond / speed.sequentialBytesPerSecond());
        });
    }
}
