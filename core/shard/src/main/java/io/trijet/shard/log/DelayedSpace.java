// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.timer.TimerTally;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.CommitLog;
import io.trijet.storage.Retention;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TimerIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;

/// The disk space of a shard's pending delayed messages and retries: their budget, and its effect on retention.
///
/// They are appended again before their segment is deleted, so deleting frees none of their space. They therefore count
/// neither toward `retention-size` nor toward early deletion, and never cause other messages to be deleted. Owned by
/// the shard's lane.
public final class DelayedSpace {
    /// Pending delayed messages are copied to the log's end only if that frees a whole segment, or at least their
    /// total size divided by this value.
    private static final int WORTHWHILE_FRACTION = 16;
    /// The divisor that limits re-appended copies of delayed messages to 1/4 of the free disk space while their
    /// originals still exist.
    private static final int COPIES_FRACTION = 4;

    private final ShardContext context;
    private final ClusterRetention cluster;
    private final CommitLog log;
    private final TimerIndex index;
    private final ConsumeQueues queues;
    private final TimerTally tally;
    private long diskBytes;
    private long freeBytes;

    public DelayedSpace(
            ShardContext context, ClusterRetention cluster, CommitLog log, ShardIndexes indexes, TimerTally tally) {
        this.context = context;
        this.cluster = cluster;
        this.log = log;
        index = indexes.timers();
        queues = indexes.queues();
        this.tally = tally;
    }

    /// Returns the reason to reject a producer's delayed message, or empty if there is space for it.
    public Optional<String> rejection() {
        long max = context.config().limits().get(Limit.MAX_DELAYED_BYTES);
        long bytes = tally.counted().bytes();
        if (bytes < max) return cluster.disks().delayedRejection();
        return Optional.of("pending delayed messages take " + bytes + " bytes: max-delayed-bytes = " + max
                + "; raise it, or wait until some are delivered");
    }

    /// Returns whether due messages may be delivered although sends are rejected; see
    /// `ClusterDisks.mayDeliverOnFullDisk`.
    public boolean mayDeliverOnFullDisk() {
        return cluster.disks().mayDeliverOnFullDisk();
    }

    /// Returns the position below which pending delayed messages are re-appended before the log start moves to
    /// `start`. A position above `start` saves later index scans, but the originals that stay in the log then count
    /// toward the retention limits, so it is chosen only far from any limit.
    public long copyBelow(long start) {
        var limits = cluster.limits();
        if (limits.maxBytes() < diskBytes) return start;
        long spareBytes = freeBytes - diskBytes / 100 * (100 - limits.earlyPercent());
        long otherBytes = index.position() - start - maxBytes();
        return start + Math.max(0, Math.min(otherBytes, ofOneShard(spareBytes)) / COPIES_FRACTION);
    }

    void measured(long totalDiskBytes, long usableBytes) {
        diskBytes = totalDiskBytes;
        freeBytes = usableBytes;
        double total = Math.max(1.0, (double) diskBytes);
        cluster.disks().measuredDelayed(context.number(), tally.counted().bytes() / total, maxBytes() / total);
    }

    /// Returns an upper bound on the log space that pending delayed messages take, or the whole log's size while
    /// they are still being counted. Includes worst-case estimates for corrupt messages and for the padding at each
    /// segment's end, which is always shorter than the message that did not fit.
    long maxBytes() {
        var uncounted = tally.uncounted();
        if (uncounted.isEmpty()) return logBytes();
        long recordBytes = context.config().settings().storage().maxRecordBytes();
        long corruptBytes = Math.min(logBytes(), 2 * recordBytes * uncounted.getAsInt());
        long bytes = tally.counted().bytes();
        long largest = tally.largestBytes();
        return bytes + bytes / Math.max(largest, segmentBytes() - largest) * largest + corruptBytes;
    }

    /// Returns `limits` with the size limit raised by the size of the pending delayed messages, so that it applies
    /// only to other messages. Records that are not indexed yet are assumed to be pending messages.
    Retention.Limits widen(Retention.Limits limits) {
        long extra = maxBytes() + Math.max(0, log.end() - index.position());
        long max = Math.min(limits.maxBytes(), Long.MAX_VALUE - extra) + extra;
        return new Retention.Limits(limits.keep(), max, limits.earlyPercent(), limits.rejectPercent());
    }

    /// Returns the position below which the log may be deleted in one step, such that the re-appended copies of its
    /// pending delayed messages fit on the disk. A log that consists almost entirely of pending messages is not
    /// deleted, whatever its age.
    long deletableBelow() {
        long bytes = maxBytes();
        boolean isFutile = logBytes() - bytes < Math.min(segmentBytes(), bytes / WORTHWHILE_FRACTION);
        return isFutile && tally.total().isPresent() ? log.startPosition() : copyableBelow();
    }

    private long copyableBelow() {
        long roomBytes = Math.max(segmentBytes(), ofOneShard(freeBytes) / COPIES_FRACTION);
        if (maxBytes() <= roomBytes) return Long.MAX_VALUE;
        return Math.max(
                log.startPosition() + roomBytes, log.segments().getFirst().end());
    }

    /// Returns the position below which the log may be deleted, whatever its age, to reclaim the space of delayed
    /// messages that were already delivered. Applies only while pending delayed messages cause disk pressure, and
    /// never deletes a message outside the internal delay topics.
    long spentBelow(long needed, boolean isDiskFull) {
        long start = log.startPosition();
        var pending = tally.counted();
        if (pending.count() == 0 || cluster.disks().delayedRejection().isEmpty()) return start;
        long spentBytes = (storedTimerCount() - index.pendingCount()) * (pending.bytes() / pending.count());
        if (!isDiskFull && spentBytes < pending.bytes() / WORTHWHILE_FRACTION) return start;
        long bound = Math.min(start + spentBytes, Math.min(needed, copyableBelow()));
        long below = log.startAfterDeleting(Math.max(start, bound));
        for (var queue : queues.ranges().keySet()) {
            if (below == start) break;
            if (!WaitingMessage.isTopic(queue.topic()))
                below = log.startAfterDeleting(Math.clamp(firstPositionInLog(queue), start, below));
        }
        return below;
    }

    private long storedTimerCount() {
        return Stream.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC)
                .flatMap(topic -> QueueKey.ofTopic(queues.ranges(), topic).values().stream())
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
    }

    private long firstPositionInLog(QueueKey queue) {
        long first = Math.max(queues.minOffset(queue), queues.firstInLog(queue));
        try {
            return queues.get(queue, first).map(QueueEntry::record).orElse(Long.MAX_VALUE);
        } catch (IOException e) {
            throw new UncheckedIOException("first message of queue " + queue, e);
        }
    }

    private long ofOneShard(long bytes) {
        return bytes / context.config().shards().size();
    }

    private long logBytes() {
        return log.end() - log.startPosition();
    }

    private long segmentBytes() {
        return context.config().settings().storage().segmentBytes();
    }
}
