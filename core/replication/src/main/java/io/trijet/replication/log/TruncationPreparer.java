// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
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

    private final String shard;
    private final Log log;
    private final CheckpointSource checkpoints;
    private final Job preparing;
    private final int scanBytes;

    /// The tail that is being prepared, or is ready; null if there is none.
    private @Nullable Tail tail;
    /// True while the log copies a chunk of the tail.
    private boolean isCopying;

    private long countedUntil;
    private long messageCount;

    /// The records from `position` to `last`, and the work that waits for their preparation.
    private record Tail(long position, LogPoint last, ReplicatedLog.Work whenReady) {}

    TruncationPreparer(ReplicatedLog owner, ReplicationParts parts) {
        shard = parts.shard();
        log = parts.log();
        checkpoints = parts.checkpoints();
        preparing = owner.job(owner.scope(), "preparing a truncation", this::resume);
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
        return !isBusy() && step(position);
    }

    public boolean isBusy() {
        return isCopying || preparing.isWaiting();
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
        if (countedUntil < log.end()) countChunk();
        if (countedUntil < log.end()) {
            preparing.wake();
            return false;
        }
        isCopying = !log.prepareTruncation(position, this::copied);
        return !isCopying;
    }

    private void copied() {
        isCopying = false;
        preparing.run();
    }

    private void resume() throws IOException {
        var current = tail;
        if (current != null && isFor(current.position()) && step(current.position()))
            current.whenReady().run();
    }

    private void countChunk() {
        try {
            var cached = preparing.readOrLoad(() -> log.view(countedUntil, scanBytes));
            if (cached.isEmpty()) return;
            try (var view = cached.get()) {
                var records = RecordReader.verifying(view.bytes(), countedUntil);
                while (records.next())
                    if (records.kind() == RecordKind.MESSAGES)
                        messageCount += checkpoints.messagesIn(records.payload());
                countedUntil = records.end();
            }
        } catch (CorruptRecordException e) {
            logger.warn(
                    "broker={} the truncated tail is damaged, its message count is incomplete: {}",
                    shard,
                    e.getMessage());
            countedUntil = log.end();
        }
    }
}
