// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.shard.ShardContext;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes a replica's log below the start that the leader has logged, once that record is committed and fsynced, as
/// far as the replica's own indexes and checkpoints allow.
///
/// Owned by the shard's lane.
public final class LogDeleter {
    private static final Logger logger = LoggerFactory.getLogger(LogDeleter.class);

    /// The share of the free disk space, 1/4, that the shards may fill with kept messages before they delete the
    /// originals.
    private static final int COPIES_FRACTION = 4;

    private final ShardContext context;
    private final Housekeeping.Sources sources;
    private final DiskMonitor disk;
    private final Runnable checkSoon;
    private final UnsyncedStarts unsynced = new UnsyncedStarts();
    private final Job deleting;
    private long wantedStart;
    /// The log position of the state snapshot from which the shard started.
    private long stateFrom;
    /// The position at which the current deletion stops. It does not rise while the deletion waits, because on a
    /// busy log a moving target might never be reached.
    private long limit;
    /// True while the indexes load the entries that the deletion needs.
    private boolean isPreparing;

    /// Creates the instance. `checkSoon` asks for another check before the retention interval has passed.
    LogDeleter(ShardContext context, Housekeeping.Sources sources, DiskMonitor disk, Runnable checkSoon) {
        this.context = context;
        this.sources = sources;
        this.disk = disk;
        this.checkSoon = checkSoon;
        deleting = Job.in(context.lane(), "deleting the log of " + context.name(), ReadPriority.BACKGROUND, this::step);
    }

    /// Records the new log start from a leader's `LOG_START` record. The segments below it are deleted at the next
    /// retention check, because the log is being read during this call.
    public void deleteBelow(long position) {
        unsynced.replaced(wantedStart, sources.replication().safeEnd());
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

    /// Called when an index is rebuilt that had reached `position`. As after `begin`, nothing is deleted meanwhile.
    public void reindexing(long position) {
        forgetCopies();
        stateFrom = Math.max(stateFrom, position);
    }

    /// Called when the log is truncated at `position`. After data loss, a pending deletion may reach beyond the
    /// log's new end. It is cancelled, because it would delete the new records that are written there.
    public void truncated(long position) {
        forgetCopies();
        unsynced.restart(position);
        if (wantedStart > position) wantedStart = sources.log().startPosition();
    }

    /// Returns the position below which the leader has ordered the log to be deleted, according to this replica's
    /// checkpoint and `LOG_START` records.
    long wantedStart() {
        return wantedStart;
    }

    long persistedEnd() {
        return sources.log().persistedEnd();
    }

    /// Aborts any copying of long-retention messages out of the log. Called when the log or its indexes were
    /// truncated or replaced.
    public void forgetCopies() {
        sources.archive().forget();
        sources.keeper().forget();
    }

    /// Suspends the maintenance of long-retention messages, which are stored outside the log, until a leader sends
    /// a snapshot. Without the replicated state, this replica does not know which topics to retain.
    public void awaitState() {
        sources.archive().forget();
        sources.keeper().awaitState();
    }

    /// Returns the position from which this member would replay the log after a restart.
    public long needed() {
        return Math.min(
                sources.checkpoints().durablePosition(), sources.indexes().durablePosition());
    }

    /// Returns whether more could be deleted if the indexes had been written to disk.
    boolean areIndexesAwaited() {
        return wantedStart > sources.indexes().durablePosition();
    }

    /// Deletes the next part of the log, unless a deletion waits for reads.
    void check() {
        deleteUpTo(copyableBelow());
    }

    /// Returns the position up to which the log may be deleted in one step. Messages with a longer retention are
    /// stored twice during a step, so a larger one could fill the disk and never finish.
    private long copyableBelow() {
        if (!sources.keeper().mayCopyBelow(wantedStart)) return Long.MAX_VALUE;
        long roomBytes =
                disk.freeBytes() / COPIES_FRACTION / context.config().shards().size();
        long segmentBytes = context.config().settings().storage().segmentBytes();
        long below = sources.log().startPosition() + Math.max(segmentBytes, roomBytes);
        // The log cannot start inside a corrupt range, and that range may never be repaired.
        for (var range : sources.log().corruptRanges())
            if (range.before().position() < below - below % segmentBytes)
                below = Math.max(below, range.after().position() + segmentBytes - 1);
        return below;
    }

    private void deleteUpTo(long position) {
        if (isPreparing || deleting.isActive()) return;
        limit = position;
        deleting.run();
    }

    private Job.Next step() throws IOException, ColdReadException {
        try {
            deleteUnneeded();
        } catch (CorruptRecordException e) {
            // Deletion reads the record at the new log start, which is corrupt. It is retried after the repair.
            logger.warn(
                    "retention is blocked by a corrupt record: {} node={}",
                    e.getMessage(),
                    context.config().self());
        }
        return Job.Next.DONE;
    }

    /// Checks every condition for the deletion, which it does again after each wait.
    private void deleteUnneeded() throws IOException, ColdReadException {
        long allowed = Math.min(Math.min(wantedStart, limit), unsynced.advance(persistedEnd()));
        if (sources.indexes().position() < stateFrom) return;
        sources.keeper().deleteUnserved();
        long position = sources.log().startAfterDeleting(Math.min(allowed, needed()));
        if (position > sources.log().startPosition()) {
            if (!sources.keeper().isKeptBelow(position, () -> deleteUpTo(position))) return;
            if (!prepare(position)) return;
            delete(position);
        }
        sources.keeper().compact();
    }

    /// Returns true if deleting below `position` needs no cold read.
    private boolean prepare(long position) throws IOException, ColdReadException {
        limit = position;
        isPreparing = !sources.indexes().prepareDeletion(position, () -> {
            isPreparing = false;
            deleteUpTo(position);
        });
        if (!isPreparing) CachedReads.attemptStep(() -> sources.log().pointAt(position));
        return !isPreparing;
    }

    private void delete(long position) throws IOException {
        long start = sources.log().startPosition();
        // Save the high watermark, so that after a crash the topics' start positions are indexed again before
        // any message is served.
        if (sources.keeper().keptBytes() > 0) sources.replication().saveSafeEnd();
        sources.log().deleteBelow(position);
        long kept = sources.log().startPosition();
        if (kept == start) return;
        sources.indexes().deleteBelow(kept);
        context.meter().add(BrokerMetric.LOG_BYTES_DELETED, kept - start);
        // The next step of a large deletion does not wait for the retention interval.
        if (copyableBelow() < wantedStart) checkSoon.run();
    }
}
