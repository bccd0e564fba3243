// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.DiskPurpose;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.storage.Retention;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides where a shard's log starts. Only the leader decides, by the limits and the disks of the whole cluster
/// (`ClusterRetention`), and logs the result (`LOG_START`), which every replica's `LogDeleter` carries out.
///
/// Owned by the shard's lane.
public final class LogRetention {
    private static final Logger logger = LoggerFactory.getLogger(LogRetention.class);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// The size of a `LOG_START` record, and of the padding that may precede it.
    private static final long RECORD_BYTES = 3 * RecordLayout.sizeOf(Long.BYTES);

    private final ShardContext context;
    private final ClusterRetention cluster;
    private final Housekeeping.Sources sources;
    private final DiskMonitor disk;
    private final LogDeleter deleter;
    private final Runnable checkSoon;
    private LongPredicate mayBeginAt = _ -> true;
    private LongPredicate beforeStart = _ -> true;
    /// The latest log start that this node has proposed, in a `LOG_START` record, during its current term as
    /// leader. It is reset to 0 in each new term, because the record may have been truncated in between.
    private long loggedStart;
    private long leadsFrom;
    /// The next log start, while the precondition for deleting up to it (`mayBeginAt`) is not yet met; otherwise
    /// `Long.MAX_VALUE`. The same position is retried, because on a busy log a moving target might never meet the
    /// precondition.
    private long awaitedStart = Long.MAX_VALUE;

    private boolean areIndexesAwaited;

    /// Creates the instance. `checkSoon` asks for another check before the retention interval has passed.
    LogRetention(
            ShardContext context,
            ClusterRetention cluster,
            Housekeeping.Sources sources,
            DiskMonitor disk,
            LogDeleter deleter,
            Runnable checkSoon) {
        this.context = context;
        this.cluster = cluster;
        this.sources = sources;
        this.disk = disk;
        this.deleter = deleter;
        this.checkSoon = checkSoon;
    }

    /// Sets a condition that must hold before the leader moves the log start to a position. A failed test is
    /// repeated after a second.
    public void deleteOnlyIf(LongPredicate clear) {
        mayBeginAt = clear;
    }

    /// Sets the listener that the leader calls with a new log start just before logging it. The listener returns
    /// false to postpone the change.
    public void beforeLogBegins(LongPredicate listener) {
        beforeStart = listener;
    }

    /// Returns whether the last check could have deleted more if the indexes had been written to disk.
    boolean areIndexesAwaited() {
        return areIndexesAwaited;
    }

    /// Logs a new start if this node leads, and more of the log can be deleted.
    void check() {
        areIndexesAwaited = false;
        if (sources.appender().mayFreeSpace()) logStart();
    }

    private void logStart() {
        if (leadsFrom != sources.appender().leadsFrom()) {
            loggedStart = 0;
            awaitedStart = Long.MAX_VALUE;
        }
        leadsFrom = sources.appender().leadsFrom();
        long position = Math.min(nextStart(), awaitedStart);
        awaitedStart = Long.MAX_VALUE;
        if (position <= Math.max(loggedStart, sources.log().startPosition())) return;
        // Never log a start below that of an earlier leader. Replicas delete up to the higher start anyway, and
        // the retry messages between the two would not be saved.
        if (position < deleter.wantedStart()) return;
        if (!disk.hasRoom(DiskPurpose.DELETION, RECORD_BYTES)) return;
        if (!mayBeginAt.test(position)) {
            awaitedStart = position;
            checkSoon.run();
            return;
        }
        // The settings may have become current, on another lane, only after the position was computed.
        if (nextStart() < position || !beforeStart.test(position)) return;
        loggedStart = position;
        sources.appender()
                .append(
                        RecordKind.LOG_START,
                        Long.BYTES,
                        (target, _) -> target.set(LONG, 0, position),
                        AppendListener.NOBODY);
        logger.info(
                "retention start={} was={} node={}",
                position,
                sources.log().startPosition(),
                context.config().self());
    }

    /// Returns the position up to which retention can delete the log now. If unflushed indexes prevent deleting
    /// more, schedules their flush, so that a later check can go further.
    private long nextStart() {
        long needed = Math.min(sources.checkpoints().durablePosition(), neededByFollowers());
        needed = Math.min(needed, sources.indexes().oldestReferred());
        long indexed = sources.indexes().durablePosition();
        long start = below(needed);
        if (start <= indexed) return start;
        areIndexesAwaited = true;
        return below(Math.min(needed, indexed));
    }

    /// Returns the position from which the log is retained for lagging followers. Nothing is retained while a disk is
    /// full. A full follower cannot receive the record that would free its disk, so only a snapshot can help it.
    private long neededByFollowers() {
        boolean isAnyFull =
                disk.isFull() || !cluster.disks().fullPeers(sources.voters()).isEmpty();
        return isAnyFull
                ? sources.replication().safeEnd()
                : sources.replication().lowestNeeded();
    }

    private long below(long needed) {
        var limits = sources.delayed().widen(cluster.limits());
        long bound = Math.min(needed, sources.delayed().deletableBelow());
        long expired = Retention.deleteBelow(limits, sources.log().segments(), deletesEarly(), bound);
        if (isDeleting()) return expired;
        return Math.max(expired, sources.delayed().spentBelow(needed, disk.isFull()));
    }

    private boolean isDeleting() {
        return Math.max(loggedStart, deleter.wantedStart()) > sources.log().startPosition()
                || sources.log().isDeleting();
    }

    /// Returns whether disk pressure requires an early deletion. Returns false until the previous deletion has
    /// freed its space.
    private boolean deletesEarly() {
        if (isDeleting()) return false;
        return cluster.disks().deletesEarly(context.number(), sources.voters());
    }
}
