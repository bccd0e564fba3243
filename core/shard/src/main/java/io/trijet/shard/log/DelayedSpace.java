// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.timer.TimerTally;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.CommitLog;
import io.trijet.storage.Retention;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.OldestMessage;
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
    /// The threshold below which deleting old segments is not worth copying their pending delayed messages. The
    /// log's other data must amount to at least 1/16 of the size of these messages, or to a whole segment.
    private static final int WORTHWHILE_FRACTION = 16;
    /// The share of the free disk space, 1/4, that may be used to copy pending delayed messages out of segments
    /// that are about to be deleted.
    private static final int COPIES_FRACTION = 4;

    private final ShardContext context;
    private final ClusterRetention cluster;
    private final CommitLog log;
    private final TimerIndex index;
    private final ConsumeQueues queues;
    private final TimerTally tally;
    /// The oldest message outside the internal delay topics.
    private final OldestMessage oldestOther;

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
        oldestOther = new OldestMessage(queues, topic -> !WaitingMessage.isTopic(topic));
    }

    /// Returns the rejection of a producer's delayed message, or empty if there is space for it.
    public Optional<Response> rejection() {
        long max = context.config().limits().get(Limit.MAX_DELAYED_BYTES);
        long bytes = tally.counted().bytes();
        if (bytes < max) return cluster.disks().delayedRejection();
        return Optional.of(Response.reject(
                ResponseCode.SYSTEM_ERROR,
                "pending delayed messages take " + bytes + " bytes: max-delayed-bytes = " + max
                        + "; raise it, or wait until some are delivered"));
    }

    /// Returns whether due messages may be delivered although the disk is too full for sends; see
    /// `ClusterDisks.mayDeliverOnFullDisk`.
    public boolean mayDeliverOnFullDisk() {
        return cluster.disks().mayDeliverOnFullDisk();
    }

    /// Returns the position up to which pending delayed messages should be copied to the log's end, before the log
    /// is deleted below `start`.
    ///
    /// Copying beyond `start` saves later scans of the timer index, but stores those messages twice for a while. It
    /// is therefore done only if the log has no effective size limit and the disk has plenty of space.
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

    /// Returns an upper bound on the log space that pending delayed messages take. While they are still being
    /// counted, this is the size of the whole log.
    ///
    /// The bound assumes the worst case for corrupt messages, whose size is unknown, and for padding, which can
    /// waste up to one message's size per segment.
    long maxBytes() {
        var uncounted = tally.uncounted();
        if (uncounted.isEmpty()) return logBytes();
        long recordBytes = context.config().settings().storage().maxRecordBytes();
        long corruptBytes = Math.min(logBytes(), 2 * recordBytes * uncounted.getAsInt());
        long bytes = tally.counted().bytes();
        long largest = tally.largestBytes();
        return bytes + bytes / Math.max(largest, segmentBytes() - largest) * largest + corruptBytes;
    }

    /// Returns the retention limits, adjusted so that pending delayed messages do not count toward the log's size
    /// limit. To be safe, all records that are not indexed yet are treated as such messages.
    Retention.Limits widen(Retention.Limits limits) {
        long extra = maxBytes() + Math.max(0, log.end() - index.position());
        long max = Math.min(limits.maxBytes(), Long.MAX_VALUE - extra) + extra;
        return new Retention.Limits(limits.keep(), max, limits.earlyPercent(), limits.rejectPercent());
    }

    /// Returns the highest position up to which retention may delete the log in one step. Pending delayed messages
    /// in the deleted part must first be copied to the log's end, and the copies must fit on the disk.
    ///
    /// If the log holds almost nothing else, deleting would free too little space, so this returns the log's start.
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

    /// Returns the position up to which the log may be deleted early, because delayed messages are filling the
    /// disk. Such messages still take space after their delivery, and this reclaims it. The range never includes a
    /// message outside the internal delay topics. Returns the log's start if nothing should be deleted.
    long spentBelow(long needed, boolean isDiskFull) {
        long start = log.startPosition();
        var pending = tally.counted();
        if (pending.count() == 0 || cluster.disks().delayedRejection().isEmpty()) return start;
        long spentBytes = (storedTimerCount() - index.pendingCount()) * (pending.bytes() / pending.count());
        if (!isDiskFull && spentBytes < pending.bytes() / WORTHWHILE_FRACTION) return start;
        long bound = Math.min(start + spentBytes, Math.min(needed, copyableBelow()));
        long below = log.startAfterDeleting(Math.max(start, bound));
        return below == start ? start : log.startAfterDeleting(Math.clamp(firstOtherPosition(), start, below));
    }

    private long storedTimerCount() {
        return Stream.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC)
                .flatMap(topic -> QueueKey.ofTopic(queues.ranges(), topic).values().stream())
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
    }

    private long firstOtherPosition() {
        try {
            return oldestOther.lowerBound();
        } catch (IOException e) {
            throw new UncheckedIOException("oldest message of " + context.name(), e);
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
