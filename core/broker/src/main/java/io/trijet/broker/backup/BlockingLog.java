// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.protocol.HeapBytes;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.Log;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.LogPoint;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A blocking view of a shard's log, for commands: each call returns when it is complete. Used by one thread at a time.
final class BlockingLog implements AutoCloseable {
    private final LogThread thread;
    private final CommitLog log;

    private BlockingLog(LogThread thread, CommitLog log) {
        this.thread = thread;
        this.log = log;
    }

    /// A record to append, which has no position yet.
    record NewRecord(RecordKind kind, long term, MemorySegment payload) {}

    /// Opens the log in `shard`, creating it if necessary, and recovers it if a previous command was interrupted.
    static BlockingLog open(LogThread thread, Disk shard, LogIdentity identity, StorageConfig config)
            throws IOException {
        return thread.call(() -> {
            var context = thread.context(shard);
            CommitLog.format(context, identity, config);
            return new BlockingLog(thread, CommitLog.open(context, identity, config, DamagePolicy.REFUSE));
        });
    }

    /// Returns the point that precedes the log's first record.
    LogPoint startPoint() throws IOException {
        return thread.call(log::startPoint);
    }

    LogPoint last() throws IOException {
        return thread.call(log::lastPoint);
    }

    /// Reads one or more complete records, starting at `position`.
    MemorySegment read(long position, int maxBytes) throws IOException {
        return thread.call(() -> {
            try (var view = log.view(position, maxBytes)) {
                return HeapBytes.copyOf(view.bytes());
            }
        });
    }

    /// Empties the log, so that its first record will follow `previous`.
    void resetTo(LogPoint previous) throws IOException {
        thread.call(() -> {
            log.resetTo(previous);
            log.finishDeleting();
            return previous;
        });
    }

    /// Appends complete records verbatim from another log; they must continue this one. Returns the log's new end.
    long appendCopy(MemorySegment records) throws IOException {
        return thread.call(() -> {
            checkRoom(records.byteSize());
            long end = log.appendCopy(records);
            log.persist();
            return end;
        });
    }

    /// Appends records with newly computed checksums. Returns the log's new end.
    long append(List<NewRecord> records) throws IOException {
        return thread.call(() -> {
            long bytes = 0;
            for (var record : records) bytes += record.payload().byteSize();
            checkRoom(bytes * 2);
            for (var record : records)
                log.append(
                        record.kind(),
                        record.term(),
                        (int) record.payload().byteSize(),
                        (target, _) -> target.copyFrom(record.payload()));
            log.persist();
            return log.end();
        });
    }

    private void checkRoom(long bytes) throws IOException {
        if (!log.hasRoom(DiskPurpose.LOG, bytes)) throw diskIsFull();
    }

    static IOException diskIsFull() {
        return new IOException("the destination disk is full: free up space on it");
    }

    /// Blocks until all appended records are fsynced.
    void fsync() throws IOException {
        var fsynced = new CompletableFuture<Long>();
        thread.call(() -> {
            long end = log.end();
            log.onPersisted(new Log.Listener() {
                @Override
                public void persisted(long persistedEnd) {
                    if (persistedEnd >= end) fsynced.complete(persistedEnd);
                }

                @Override
                public void failed(IOException why) {
                    fsynced.completeExceptionally(why);
                }
            });
            if (log.persistedEnd() >= end) fsynced.complete(end);
            else log.persist();
            return end;
        });
        thread.await(fsynced);
    }

    /// Deletes whole segments below `position`.
    void deleteBelow(long position) throws IOException {
        thread.call(() -> {
            log.deleteBelow(position);
            log.finishDeleting();
            return position;
        });
    }

    @Override
    public void close() throws IOException {
        thread.call(() -> {
            log.close();
            log.rejectAfterFailure();
            return true;
        });
    }
}
