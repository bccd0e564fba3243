// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import io.trijet.environment.Tunable;
import io.trijet.replication.CheckpointSource;
import io.trijet.storage.Log;
import io.trijet.storage.LogPoint;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the messages of a diverged tail and copies it to `diverged/` before it is truncated. After a forced recovery
/// a tail can have gigabytes, so this works in steps that do not wait for the disk. A short, cached tail takes one.
///
/// Owned by the shard's lane.
public final class TruncationPreparer {
    private static final Logger logger = LoggerFactory.getLogger(TruncationPreparer.class);
    private static final Tunable SCAN_BYTES = new Tunable("TruncationPreparer.SCAN_BYTES", 1 << 20, 64);

    private final ReplicatedLog owner;
    private final String shard;
    private final Log log;
    private final CheckpointSource checkpoints;
    private final Lane lane;
    private final ColdRetry retry;
    private final int scanBytes;

    /// The tail that is being prepared, or is ready; null if there is none.
    private @Nullable Tail tail;
    /// True while the next step is scheduled.
    private boolean isBusy;

    private long countedUntil;
    private long messageCount;

    /// The records from `position` to `last`, and the work that waits for their preparation.
    private record Tail(long position, LogPoint last, ReplicatedLog.Work whenReady) {}

    TruncationPreparer(ReplicatedLog owner, ReplicationParts parts, Lane lane) {
        this.owner = owner;
        this.lane = lane;
        shard = parts.shard();
        log = parts.log();
        checkpoints = parts.checkpoints();
        retry = new ColdRetry(owner, lane, parts.environment().tuning());
        scanBytes = parts.environment().tuning().get(SCAN_BYTES);
    }

    /// Returns true if the log can be truncated at `position` now. Otherwise the preparation continues, and then
    /// runs the latest `whenReady`. On a full disk it pauses until the next call.
    public boolean prepare(long position, ReplicatedLog.Work whenReady) throws IOException {
        if (position == log.end()) return true;
        log.write();
        if (!isFor(position)) {
            countedUntil = position;
            messageCount = 0;
        }
        tail = new Tail(position, log.lastPoint(), whenReady);
        return !isBusy && step(position);
    }

    public boolean isBusy() {
        return isBusy;
    }

    /// Abandons the preparation, and frees its disk space.
    public void cancel() throws IOException {
        tail = null;
        log.cancelTruncation();
    }

    /// Ends the preparation of the tail above `position`, and returns the number of its messages.
    long finish(long position) {
        assert isFor(position) && countedUntil == log.end() : "the truncation at " + position + " is not prepared";
        tail = null;
        return messageCount;
    }

    private boolean isFor(long position) {
        return tail != null
                && tail.position() == position
                && position >= log.startPosition()
                && tail.last().equals(log.lastPoint());
    }

    private boolean step(long position) throws IOException {
        if (!log.hasRoom(DiskPurpose.COPY, log.unsavedTailBytes(position))) return false;
        isBusy = true;
        try {
            if (countedUntil < log.end()) countChunk();
            if (countedUntil < log.end()) lane.yieldThen(this::resume);
            else isBusy = !log.prepareTruncation(position, this::resume);
        } catch (ColdReadException cold) {
            retry.after(cold, this::resume);
        }
        return !isBusy;
    }

    private void resume() {
        isBusy = false;
        owner.attempt(() -> {
            var current = tail;
            if (current != null && isFor(current.position()) && step(current.position()))
                current.whenReady().run();
        });
    }

    private void countChunk() throws ColdReadException {
        try (var view = CachedReads.attempt(() -> log.view(countedUntil, scanBytes))) {
            var records = RecordReader.verifying(view.bytes(), countedUntil);
            while (records.next())
                if (records.kind() == RecordKind.MESSAGES) messageCount += checkpoints.messagesIn(records.payload());
            countedUntil = records.end();
        } catch (CorruptRecordException e) {
            logger.warn(
                    "broker={} the truncated tail is damaged, its message count is incomplete: {}",
                    shard,
                    e.getMessage());
            countedUntil = log.end();
        }
    }
}
