// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.Lane;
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
/// (`ClusterRetention`). Every member deletes below P once that record is safe and fsynced, as far as its own indexes
/// and checkpoints allow.
public final class Housekeeping {
    private static final Logger logger = LoggerFactory.getLogger(Housekeeping.class);
    private static final long LEFT_BY_MESSAGES_BYTES = 1 << 16;
    /// An index is written piece by piece as messages come. In an idle log only this writes it.
    private static final int INDEX_PIECES_PER_SECOND = 32;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// Parts of a shard that housekeeping maintains or asks.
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
    private double diskUsed;
    private long diskBytes;
    private long diskFreeBytes;
    /// What deleting the log would free; estimated only while the disk is tight.
    private long reclaimableBytes;
    private long retainedNanos;
    private boolean hasRetained;
    /// Since this node began to lead at `leadsFrom`: what it logged before may have been cut.
    private long loggedStart;
    private long leadsFrom;
    private long wantedStart;
    /// The start that waits for `mayBeginAt`. It is not raised meanwhile, or a busy log would never be deleted.
    private long awaitedStart = Long.MAX_VALUE;
    /// Where the state is from that the shard began with.
    private long stateFrom;
    /// Retention could delete more if the indexes were on the disk.
    private boolean areIndexesAwaited;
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

    /// Share of the disk that is used, 0 to 1.
    public double diskUsed() {
        return diskUsed;
    }

    public long diskBytes() {
        return diskBytes;
    }

    public long diskFreeBytes() {
        return diskFreeBytes;
    }

    /// Of the shard's log and of the messages that are kept besides it, without indexes.
    public long storedBytes() {
        return sources.log.end() - sources.log.startPosition() + sources.keeper.keptBytes();
    }

    /// Why no message of so many bytes is stored now, for people; null if it is. What is written besides
    /// messages still finds room then.
    public @Nullable String rejection(long bytes) {
        try {
            if (fullness != Retention.Fullness.FULL) {
                if (sources.log.hasRoom(bytes + LEFT_BY_MESSAGES_BYTES)) return null;
                // The disk has filled up since the last measurement, which the error message quotes.
                gauge();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("disk space of " + config.self(), e);
        }
        context.meter().add(BrokerMetric.SENDS_REFUSED_DISK_FULL, 1);
        return rejection();
    }

    /// Why no message at all is stored, as of the last look; empty if there is room.
    public Optional<String> noRoom() {
        return hasRoom ? Optional.empty() : Optional.of(rejection());
    }

    private String rejection() {
        return "the disk of node " + config.self() + " is " + Math.round(diskUsed * 100)
                + " % full, so nothing can be stored; "
                + cluster.disks().delayedCause().orElse("free up space outside its data directory, or lower retention");
    }

    public void everySecond(Runnable chore) {
        chores.add(chore);
    }

    /// The leader lets the log begin at a position only if `clear` says so; it is asked again in a second.
    public void deleteOnlyIf(LongPredicate clear) {
        mayBeginAt = clear;
    }

    /// `listener` is called on the leader with the new start of the log, just before that is logged. It returns
    /// false to postpone it.
    public void beforeLogBegins(LongPredicate listener) {
        beforeStart = listener;
    }

    /// `bytesBelow` estimates how much disk space it would free if the log began at a position.
    public void estimateReclaimable(LongUnaryOperator bytesBelow) {
        reclaimableBelow = bytesBelow;
    }

    public void start() {
        tick();
    }

    public void stop() {
        if (timer != null) timer.cancel();
        sources.archive.close();
        sources.keeper.close();
    }

    /// The log's oldest needed position, as the leader logged it. Deleted with the next round: now the log is
    /// being read.
    public void deleteBelow(long position) {
        unsynced.replaced(wantedStart, sources.replication.safeEnd());
        wantedStart = Math.max(wantedStart, position);
    }

    /// The shard begins with the state of `position`, which knows that the log is needed from `start` on. Which
    /// topics are kept longer the indexes may still have to learn: nothing is deleted before they have come as far.
    public void begin(long position, long start) {
        stateFrom = position;
        wantedStart = start;
        unsynced.restart(position);
    }

    /// After a truncation that loses data, a start above `position` would apply to records that are yet to come.
    public void truncated(long position) {
        forgetCopies();
        unsynced.restart(position);
        if (wantedStart > position) wantedStart = sources.log.startPosition();
    }

    /// The highest start that a leader has logged, as far as this member has read.
    long wantedStart() {
        return wantedStart;
    }

    long persistedEnd() {
        return sources.log.persistedEnd();
    }

    private void tick() {
        try {
            chores.forEach(Runnable::run);
            gauge();
            if (isRetentionDue()) retain();
            sources.indexes.trim();
            if (areIndexesAwaited) for (int i = 0; i < INDEX_PIECES_PER_SECOND; i++) sources.indexes.writeOn();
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
        delete();
        measureReclaimable();
    }

    private void measureReclaimable() {
        if (fullness == Retention.Fullness.ROOMY) {
            reclaimableBytes = 0;
            return;
        }
        long sealedEnd = sources.log.startAfterDeleting(Math.min(sources.log.end(), sources.indexes.oldestReferred()));
        reclaimableBytes = Math.max(0, reclaimableBelow.applyAsLong(sealedEnd) - sources.delayed.maxBytes());
    }

    private void delete() throws IOException {
        try {
            deleteUnneeded();
        } catch (CorruptRecordException e) {
            // The record that the log would begin with is damaged, and the log looks into it: it goes once it
            // is whole.
            logger.warn("retention is blocked by a corrupt record: {} node={}", e.getMessage(), config.self());
        }
    }

    private void gauge() throws IOException {
        var disk = context.environment().disk();
        long total = disk.totalBytes();
        long usable = disk.usableBytes();
        diskBytes = total;
        diskFreeBytes = usable;
        diskUsed = total <= 0 ? 1 : (double) (total - usable) / total;
        context.meter().set(BrokerMetric.DISK_USED_PERMILLE, Math.round(diskUsed * 1000));
        sources.delayed.measured(total, usable);
        cluster.disks().measured(context.number(), diskUsed, (double) reclaimableBytes / Math.max(1, total));
        var before = fullness;
        fullness = Retention.fullness(config.settings().retention(), total, usable);
        hasRoom = fullness != Retention.Fullness.FULL && sources.log.hasRoom(LEFT_BY_MESSAGES_BYTES);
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
        // An earlier leader's start still applies. With a lower one, retries between the two would not be kept.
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

    /// Where the log may begin. What is not deleted only because indexes are in memory, is once they are on the
    /// disk.
    private long nextStart() {
        long needed = Math.min(sources.checkpoints.durablePosition(), sources.replication.lowestNeeded());
        needed = Math.min(needed, sources.indexes.oldestReferred());
        long indexed = sources.indexes.durablePosition();
        long start = below(needed);
        if (start <= indexed) return start;
        areIndexesAwaited = true;
        return below(Math.min(needed, indexed));
    }

    private long below(long needed) {
        var limits = sources.delayed.widen(cluster.limits());
        long bound = Math.min(needed, sources.delayed.deletableBelow());
        long expired = Retention.deleteBelow(limits, sources.log.segments(), deletesEarly(), bound);
        if (isDeleting()) return expired;
        return Math.max(expired, sources.delayed.spentBelow(needed, fullness == Retention.Fullness.FULL));
    }

    private boolean isDeleting() {
        return Math.max(loggedStart, wantedStart) > sources.log.startPosition();
    }

    /// Only once the last deletion has had its effect on the disk.
    private boolean deletesEarly() {
        if (isDeleting()) return false;
        return cluster.disks()
                .deletesEarly(
                        context.number(), sources.replication.view().voters().now());
    }

    private void deleteUnneeded() throws IOException {
        long allowed = Math.min(wantedStart, unsynced.advance(persistedEnd()));
        if (sources.indexes.position() < stateFrom) return;
        sources.keeper.deleteUnserved();
        long start = sources.log.startPosition();
        long position = sources.log.startAfterDeleting(Math.min(allowed, needed()));
        if (position > start && !sources.keeper.isKeptBelow(position, this::deleteKept)) return;
        if (position > start) deleteBelow(position, start);
        sources.keeper.compact();
    }

    private void deleteBelow(long position, long start) throws IOException {
        // After a crash, the records that say what is kept must be indexed before anything is served.
        if (sources.keeper.keptBytes() > 0) sources.replication.saveSafeEnd();
        sources.log.deleteBelow(position);
        long kept = sources.log.startPosition();
        if (kept == start) return;
        sources.indexes.deleteBelow(kept);
        context.meter().add(BrokerMetric.LOG_BYTES_DELETED, kept - start);
    }

    /// What must outlive the log was copied.
    private void deleteKept() {
        try {
            delete();
        } catch (IOException e) {
            throw new UncheckedIOException("housekeeping of " + config.self(), e);
        }
    }

    /// The log or its indexes are not what they were: what is being copied of them is void.
    public void forgetCopies() {
        sources.archive.forget();
        sources.keeper.forget();
    }

    /// Which topics are kept is not known until the state comes from a leader.
    public void awaitState() {
        sources.archive.forget();
        sources.keeper.awaitState();
    }

    /// What this member itself would have to read again.
    public long needed() {
        return Math.min(sources.checkpoints.durablePosition(), sources.indexes.durablePosition());
    }
}
