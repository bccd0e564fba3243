// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.replication.Replication;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Appender;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.storage.CommitLog;
import io.trijet.storage.Retention;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.kept.MessageKeeper;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodic maintenance of a shard: monitors disk space and deletes the parts of the log that are no longer needed.
///
/// Owned by the shard's lane. The leader logs `start = P`, based on the limits and the disks of the whole cluster
/// (`ClusterRetention`). Every member deletes below P once that record is committed and fsynced, as far as its own
/// indexes and checkpoints allow.
public final class Housekeeping {
    private static final Logger logger = LoggerFactory.getLogger(Housekeeping.class);
    /// The share of the free disk space, 1/4, that the shards may fill with kept messages before they delete the
    /// originals.
    private static final int COPIES_FRACTION = 4;
    /// The number of index flush steps per second while unflushed indexes block log deletion. Flushing is normally
    /// triggered by new messages, so without these steps an idle log could never be deleted.
    private static final int INDEX_PIECES_PER_SECOND = 32;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// The shard components that housekeeping maintains or queries.
    public record Sources(
            CommitLog log,
            DerivedIndexes indexes,
            MessageKeeper keeper,
            KeptArchive archive,
            Checkpoints checkpoints,
            Replication replication,
            Appender appender,
            DelayedSpace delayed) {}

    private final ShardContext context;
    private final FailureDetector detector;
    private final ClusterRetention cluster;
    private final Sources sources;
    private final NodeConfig config;
    private final List<Runnable> chores = new ArrayList<>();
    private final UnsyncedStarts unsynced = new UnsyncedStarts();
    private LongPredicate mayBeginAt = _ -> true;
    private LongPredicate beforeStart = _ -> true;
    private LongUnaryOperator reclaimableBelow = _ -> 0;
    private Retention.Fullness fullness = Retention.Fullness.ROOMY;
    private boolean hasRoom = true;
    /// The reason to reject sends because of the followers' disks; empty if enough of them have space.
    private Optional<String> followersRejection = Optional.empty();

    private double diskUsed;
    private long diskBytes;
    private long diskFreeBytes;
    /// The bytes that deleting the log would free; estimated only while disk space is low.
    private long reclaimableBytes;
    private long retainedNanos;
    private boolean hasRetained;
    /// The latest log start that this node has proposed, in a `LOG_START` record, during its current term as
    /// leader. It is reset to 0 in each new term, because the record may have been truncated in between.
    private long loggedStart;
    private long leadsFrom;
    private long wantedStart;
    /// The next log start, while the precondition for deleting up to it (`mayBeginAt`) is not yet met; otherwise
    /// `Long.MAX_VALUE`. The same position is retried, because on a busy log a moving target might never meet the
    /// precondition.
    private long awaitedStart = Long.MAX_VALUE;
    /// The log position of the state snapshot from which the shard started.
    private long stateFrom;
    /// True if retention could delete more once the indexes are written to disk.
    private boolean areIndexesAwaited;
    /// True while the reads for a deletion are in progress.
    private boolean isPreparing;

    private boolean isStopped;
    private Lane.@Nullable Timer timer;

    public Housekeeping(ShardContext context, FailureDetector detector, ClusterRetention cluster, Sources sources) {
        this.context = context;
        this.detector = detector;
        this.cluster = cluster;
        this.sources = sources;
        this.config = context.config();
    }

    public DelayedSpace delayed() {
        return sources.delayed;
    }

    /// Returns the used fraction of the disk, from 0 to 1.
    public double diskUsed() {
        return diskUsed;
    }

    public long diskBytes() {
        return diskBytes;
    }

    public long diskFreeBytes() {
        return diskFreeBytes;
    }

    /// Returns the size of the shard's log and of the messages retained beyond it, excluding indexes.
    public long storedBytes() {
        return sources.log.end() - sources.log.startPosition() + sources.keeper.keptBytes();
    }

    /// Returns an error message if this disk or too many of the followers' have no space for a message of this size,
    /// otherwise null. Some space stays reserved for records other than messages.
    public @Nullable String rejection(long bytes) {
        var own = ownRejection(bytes);
        if (own != null || followersRejection.isEmpty()) return own;
        context.meter().add(BrokerMetric.SENDS_REFUSED_DISK_FULL, 1);
        return followersRejection.get();
    }

    private @Nullable String ownRejection(long bytes) {
        try {
            if (fullness != Retention.Fullness.FULL) {
                if (sources.log.hasRoom(DiskPurpose.MESSAGE, bytes)) return null;
                // The disk has filled up since the last measurement, which the error message quotes.
                measureDisk();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("disk space of " + config.self(), e);
        }
        context.meter().add(BrokerMetric.SENDS_REFUSED_DISK_FULL, 1);
        return rejection();
    }

    /// Returns an error message if the disk has no space to check or end a transaction, otherwise null. These records
    /// are accepted even if the disk is too full for sends, because an undecided transaction blocks log deletion.
    public @Nullable String transactionRejection(long bytes) {
        try {
            boolean isExempt = fullness == Retention.Fullness.FULL
                    && sources.log.hasRoom(DiskPurpose.TRANSACTION_END, 0)
                    && sources.log.hasRoom(DiskPurpose.MESSAGE, bytes);
            return isExempt ? null : ownRejection(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("disk space of " + config.self(), e);
        }
    }

    /// Returns an error message if the disks had no space for any message at the last measurement, otherwise empty.
    public Optional<String> noRoom() {
        return hasRoom ? followersRejection : Optional.of(rejection());
    }

    private String rejection() {
        return "the disk of node " + config.self() + " is " + Math.round(diskUsed * 100)
                + " % full, so nothing can be stored; "
                + cluster.disks()
                        .delayedCause()
                        .orElse("free up space outside its data directory,"
                                + " or lower retention, which deletes older messages");
    }

    public void everySecond(Runnable chore) {
        chores.add(chore);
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

    /// Sets the function that estimates the disk space freed by moving the log start to a position.
    public void estimateReclaimable(LongUnaryOperator bytesBelow) {
        reclaimableBelow = bytesBelow;
    }

    public void start() {
        tick();
    }

    public void stop() {
        isStopped = true;
        if (timer != null) timer.cancel();
        sources.archive.close();
        sources.keeper.close();
    }

    /// Records the new log start from a leader's `LOG_START` record. The segments below it are deleted at the next
    /// retention check, because the log is being read during this call.
    public void deleteBelow(long position) {
        unsynced.replaced(wantedStart, sources.replication.safeEnd());
        wantedStart = Math.max(wantedStart, position);
    }

    /// Initializes retention from a checkpoint that was taken at `position` and records the log start `start`.
    /// Nothing is deleted until indexing has reached the checkpoint. Before that, the indexes may not know which
    /// topics have messages that must be saved from deletion.
    public void begin(long position, long start) {
        stateFrom = position;
        wantedStart = start;
        unsynced.restart(position);
    }

    /// Called when the log is truncated at `position`. After data loss, a pending deletion may reach beyond the
    /// log's new end. It is cancelled, because it would delete the new records that are written there.
    public void truncated(long position) {
        forgetCopies();
        unsynced.restart(position);
        if (wantedStart > position) wantedStart = sources.log.startPosition();
    }

    /// Returns the position below which the leader has ordered the log to be deleted, according to this replica's
    /// checkpoint and `LOG_START` records.
    long wantedStart() {
        return wantedStart;
    }

    long persistedEnd() {
        return sources.log.persistedEnd();
    }

    private void tick() {
        try {
            chores.forEach(Runnable::run);
            measureDisk();
            if (isRetentionDue()) retain();
            sources.indexes.trim();
            if (areIndexesAwaited) for (int i = 0; i < INDEX_PIECES_PER_SECOND; i++) sources.indexes.flushStep();
        } catch (IOException e) {
            throw new UncheckedIOException("housekeeping of " + config.self(), e);
        }
        timer = context.after(SECOND, this::tick);
    }

    private boolean isRetentionDue() {
        long now = context.clock().nanos();
        boolean isDue = !hasRetained || now - retainedNanos >= config.limits().get(Limit.RETENTION_INTERVAL);
        if (isDue) retainedNanos = now;
        hasRetained = true;
        return isDue;
    }

    private void retain() throws IOException {
        areIndexesAwaited = wantedStart > sources.indexes.durablePosition();
        if (sources.appender.isOpen()) logStart();
        delete(copyableBelow());
        measureReclaimable();
    }

    /// Returns the position up to which the log may be deleted in one step. Messages with a longer retention are
    /// stored twice during a step, so a larger one could fill the disk and never finish.
    private long copyableBelow() {
        if (!sources.keeper.mayCopyBelow(wantedStart)) return Long.MAX_VALUE;
        long roomBytes = diskFreeBytes / COPIES_FRACTION / config.shards().size();
        long segmentBytes = config.settings().storage().segmentBytes();
        long limit = sources.log.startPosition() + Math.max(segmentBytes, roomBytes);
        // The log cannot start inside a corrupt range, and that range may never be repaired.
        for (var range : sources.log.corruptRanges())
            if (range.before().position() < limit - limit % segmentBytes)
                limit = Math.max(limit, range.after().position() + segmentBytes - 1);
        return limit;
    }

    private void measureReclaimable() {
        if (fullness == Retention.Fullness.ROOMY) {
            reclaimableBytes = 0;
            return;
        }
        long sealedEnd = sources.log.startAfterDeleting(Math.min(sources.log.end(), sources.indexes.oldestReferred()));
        reclaimableBytes = Math.max(0, reclaimableBelow.applyAsLong(sealedEnd) - sources.delayed.maxBytes());
    }

    private void delete(long limit) throws IOException {
        if (isPreparing || isStopped) return;
        try {
            deleteUnneeded(limit);
        } catch (CorruptRecordException e) {
            // Deletion reads the record at the new log start, which is corrupt. It is retried after the
            // repair.
            logger.warn("retention is blocked by a corrupt record: {} node={}", e.getMessage(), config.self());
        }
    }

    private void measureDisk() throws IOException {
        var disk = context.environment().disk();
        long total = disk.totalBytes();
        long usable = disk.usableBytes();
        diskBytes = total;
        diskFreeBytes = usable;
        diskUsed = total <= 0 ? 1 : (double) (total - usable) / total;
        context.meter().set(BrokerMetric.DISK_USED_PERMILLE, Math.round(diskUsed * 1000));
        sources.delayed.measured(total, usable);
        cluster.disks().measuredDeleting(context.number(), (double) sources.log.deletingBytes() / Math.max(1, total));
        cluster.disks().measured(context.number(), diskUsed, (double) reclaimableBytes / Math.max(1, total));
        var before = fullness;
        fullness = Retention.fullness(config.settings().retention(), total, usable);
        hasRoom = fullness != Retention.Fullness.FULL && sources.log.hasRoom(DiskPurpose.MESSAGE, 0);
        followersRejection =
                sources.appender.isOpen() ? cluster.disks().followersRejection(voters()) : Optional.empty();
        if (before == fullness) return;
        logger.warn("disk={} was={} used={} node={}", fullness, before, diskUsed, config.self());
        boolean isFull = fullness == Retention.Fullness.FULL;
        if (isFull) logger.warn("sends are rejected: {}", rejection());
        detector.yieldWhile(context.name(), isFull ? Optional.of("its disk is full") : Optional.empty());
    }

    private void logStart() {
        if (leadsFrom != sources.appender.leadsFrom()) {
            loggedStart = 0;
            awaitedStart = Long.MAX_VALUE;
        }
        leadsFrom = sources.appender.leadsFrom();
        long position = Math.min(nextStart(), awaitedStart);
        awaitedStart = Long.MAX_VALUE;
        if (position <= Math.max(loggedStart, sources.log.startPosition())) return;
        // Never log a start below that of an earlier leader. Replicas delete up to the higher start anyway, and
        // the retry messages between the two would not be saved.
        if (position < wantedStart) return;
        if (!mayBeginAt.test(position)) {
            awaitedStart = position;
            hasRetained = false;
            return;
        }
        // The settings may have become current, on another lane, only after the position was computed.
        if (nextStart() < position || !beforeStart.test(position)) return;
        loggedStart = position;
        sources.appender.append(
                RecordKind.LOG_START, Long.BYTES, (target, _) -> target.set(LONG, 0, position), AppendListener.NOBODY);
        logger.info("retention start={} was={} node={}", position, sources.log.startPosition(), config.self());
    }

    /// Returns the position up to which retention can delete the log now. If unflushed indexes prevent deleting
    /// more, schedules their flush, so that a later check can go further.
    private long nextStart() {
        long needed = Math.min(sources.checkpoints.durablePosition(), neededByFollowers());
        needed = Math.min(needed, sources.indexes.oldestReferred());
        long indexed = sources.indexes.durablePosition();
        long start = below(needed);
        if (start <= indexed) return start;
        areIndexesAwaited = true;
        return below(Math.min(needed, indexed));
    }

    /// Returns the position from which the log is retained for lagging followers. Nothing is retained while a disk is
    /// full. A full follower cannot receive the record that would free its disk, so only a snapshot can help it.
    private long neededByFollowers() {
        boolean isAnyFull = fullness == Retention.Fullness.FULL
                || !cluster.disks().fullPeers(voters()).isEmpty();
        return isAnyFull ? sources.replication.safeEnd() : sources.replication.lowestNeeded();
    }

    private Collection<NodeId> voters() {
        return sources.replication.view().voters().now();
    }

    private long below(long needed) {
        var limits = sources.delayed.widen(cluster.limits());
        long bound = Math.min(needed, sources.delayed.deletableBelow());
        long expired = Retention.deleteBelow(limits, sources.log.segments(), deletesEarly(), bound);
        if (isDeleting()) return expired;
        return Math.max(expired, sources.delayed.spentBelow(needed, fullness == Retention.Fullness.FULL));
    }

    private boolean isDeleting() {
        return Math.max(loggedStart, wantedStart) > sources.log.startPosition() || sources.log.isDeleting();
    }

    /// Returns whether disk pressure requires an early deletion. Returns false until the previous deletion has
    /// freed its space.
    private boolean deletesEarly() {
        if (isDeleting()) return false;
        return cluster.disks().deletesEarly(context.number(), voters());
    }

    private void deleteUnneeded(long limit) throws IOException {
        long allowed = Math.min(Math.min(wantedStart, limit), unsynced.advance(persistedEnd()));
        if (sources.indexes.position() < stateFrom) return;
        sources.keeper.deleteUnserved();
        long start = sources.log.startPosition();
        long position = sources.log.startAfterDeleting(Math.min(allowed, needed()));
        if (position > start && !sources.keeper.isKeptBelow(position, () -> resumeDeletion(position))) return;
        if (position > start && !prepareDeletion(position)) return;
        if (position > start) deleteBelow(position, start);
        sources.keeper.compact();
    }

    /// Returns true if deleting below `position` needs no cold read. Otherwise starts the reads, after which every
    /// condition for the deletion is checked again.
    private boolean prepareDeletion(long position) throws IOException {
        Runnable retry = () -> {
            isPreparing = false;
            resumeDeletion(position);
        };
        isPreparing = !sources.indexes.prepareDeletion(position, retry) || !loadFirstRecord(position, retry);
        return !isPreparing;
    }

    private boolean loadFirstRecord(long position, Runnable retry) throws IOException {
        try {
            CachedReads.attemptStep(() -> sources.log.pointAt(position));
            return true;
        } catch (ColdReadException cold) {
            cold.load(context.lane(), ReadPriority.BACKGROUND, retry);
            return false;
        }
    }

    private void deleteBelow(long position, long start) throws IOException {
        // Save the high watermark, so that after a crash the topics' start positions are indexed again before
        // any message is served.
        if (sources.keeper.keptBytes() > 0) sources.replication.saveSafeEnd();
        sources.log.deleteBelow(position);
        long kept = sources.log.startPosition();
        if (kept == start) return;
        sources.indexes.deleteBelow(kept);
        context.meter().add(BrokerMetric.LOG_BYTES_DELETED, kept - start);
        // The next step of a large deletion does not wait for the retention interval.
        if (copyableBelow() < wantedStart) hasRetained = false;
    }

    /// Resumes a deletion that has waited for reads, or for the copy of messages with a longer retention. It goes
    /// no further than `position`, because on a busy log a moving target might never be reached.
    private void resumeDeletion(long position) {
        try {
            if (sources.log.isOpen()) delete(position);
        } catch (IOException e) {
            throw new UncheckedIOException("housekeeping of " + config.self(), e);
        }
    }

    /// Aborts any copying of long-retention messages out of the log. Called when the log or its indexes were
    /// truncated or replaced.
    public void forgetCopies() {
        sources.archive.forget();
        sources.keeper.forget();
    }

    /// Suspends the maintenance of long-retention messages, which are stored outside the log, until a leader sends
    /// a snapshot. Without the replicated state, this replica does not know which topics to retain.
    public void awaitState() {
        sources.archive.forget();
        sources.keeper.awaitState();
    }

    /// Returns the position from which this member would replay the log after a restart.
    public long needed() {
        return Math.min(sources.checkpoints.durablePosition(), sources.indexes.durablePosition());
    }
}
