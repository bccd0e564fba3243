// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.bug.BugResult.Side;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.cluster.NodeLogFiles;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Simulates a power failure of a single node: kill -9, then the log bytes that were not fsynced are zeroed. A kill
/// alone would lose nothing, because the page cache outlives the process.
record PowerCut(Trial trial, int messages) {
    private static final String TOPIC = "trijet-power-cut";
    private static final int QUEUES = 4;
    private static final Duration ACKNOWLEDGEMENT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FSYNCED_WITHIN = Duration.ofSeconds(3);
    /// The delay between an fsync and the power cut; well below the fsync interval of `flush=async`.
    private static final Duration AFTER_A_FSYNC = Duration.ofMillis(200);
    private static final int ATTEMPTS = 5;
    private static final Duration POLL = Duration.ofMillis(2);

    /// The result of one attempt to simulate a power failure. `durable` is the position up to which the log was
    /// fsynced when sending stopped. `isCut` is true if the node was then killed, and false if the attempt must be
    /// repeated.
    private record Sent(List<Acknowledged> acknowledged, long failed, long durable, boolean isCut) {}

    Side run(String setting, SendingApplication.Pace pace) throws Failure, IOException, InterruptedException {
        var node = trial.plan().nodes().getFirst();
        trial.createTopic(TOPIC, QUEUES);
        var acknowledged = new ArrayList<Acknowledged>();
        long failed = 0;
        Sent sent;
        int attempt = 0;
        do {
            sent = send(node, pace, ++attempt == ATTEMPTS);
            acknowledged.addAll(sent.acknowledged());
            failed += sent.failed();
        } while (!sent.isCut());
        long discarded = discardFrom(node, sent.durable());
        var proof = trial.verify(TOPIC, acknowledged);
        var remark = discarded + " bytes of the log were not fsynced";
        return new Side(setting, acknowledged.size(), proof.lost(), failed, null, remark);
    }

    /// Sends messages, and then kills the node to simulate a power failure. With `flush=async`, the kill must
    /// happen while some messages are not fsynced yet. If that moment is missed, the node is left running for
    /// another attempt, unless `isLast` is true.
    private Sent send(NodePlan node, SendingApplication.Pace pace, boolean isLast)
            throws ClusterException, IOException, InterruptedException {
        try (var traffic = trial.send(TOPIC, pace)) {
            if (!traffic.awaitAcknowledged(messages, ACKNOWLEDGEMENT_TIMEOUT))
                throw new IOException("no send was acknowledged: " + traffic.firstError());
            awaitFsync(node);
            Thread.sleep(AFTER_A_FSYNC);
            traffic.stop();
            var log = log(node);
            long durable = log.persistedEnd();
            boolean isCut = trial.plan().flush() == Flush.SYNC || isLast || durable < log.end();
            if (isCut) trial.play("kill all");
            var acknowledged = traffic.acknowledged();
            return new Sent(acknowledged, traffic.failedCount(), durable, isCut);
        }
    }

    private void awaitFsync(NodePlan node) throws IOException, InterruptedException {
        long before = log(node).persistedEnd();
        Polling.until(FSYNCED_WITHIN, POLL, () -> log(node).persistedEnd() != before);
    }

    /// Returns the node's report on its first shard, which includes how far the log is written and fsynced.
    private ShardReport log(NodePlan node) throws IOException, InterruptedException {
        return trial.cluster().replication(node).stream()
                .flatMap(account -> account.shards().stream())
                .findFirst()
                .orElseThrow(() -> new IOException(node.name() + " did not report the durable end of its log"));
    }

    /// Zeroes the log from `position` on, because pages that never reached the disk read as zeros. Returns the
    /// number of record bytes erased.
    private static long discardFrom(NodePlan node, long position) throws IOException {
        long discarded = 0;
        for (var segment : NodeLogFiles.segments(NodeLogFiles.shards(node).getFirst())) {
            long from = Math.max(0, position - Long.parseLong(String.valueOf(segment.getFileName())));
            long lost = NodeLogFiles.usedBytes(segment) - from;
            if (lost <= 0) continue;
            try (var channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate((int) lost), from);
            }
            discarded += lost;
        }
        return discarded;
    }
}
