// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Tuning;
import io.trijet.shard.log.ShardIndexes;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The thread on which a command opens and modifies logs. Callers block until their task is done.
public final class LogThread implements AutoCloseable {
    private final Lane lane;
    private final Clock clock;
    private final Meter meter;
    private final Waiting waiting;
    private final Runnable stopThread;
    private final Tuning tuning;

    /// Work that may fail.
    interface Work<T> {
        T run() throws IOException;
    }

    /// The strategy with which a caller waits for the log thread.
    public interface Waiting {
        /// Blocks until `result` is complete. Throws a `CompletionException` if the thread has failed.
        void until(CompletableFuture<?> result);
    }

    /// Creates an instance. `stopThread` stops the thread that runs `lane`.
    public LogThread(Lane lane, Clock clock, Meter meter, Waiting waiting, Runnable stopThread, Tuning tuning) {
        this.tuning = tuning;
        this.lane = lane;
        this.clock = clock;
        this.meter = meter;
        this.waiting = waiting;
        this.stopThread = stopThread;
    }

    Tuning tuning() {
        return tuning;
    }

    StorageContext context(Disk shard) {
        return new StorageContext(shard, lane, clock, meter, tuning);
    }

    /// Truncates a shard's indexes at log position `from`; the next start rebuilds the rest from the log.
    ///
    /// Queue offsets do not change, because each message stores its offset, and queues that end before `from` keep
    /// their end offsets.
    public void truncateIndexes(Disk shard, long from) throws IOException {
        call(() -> {
            try (var indexes = ShardIndexes.openOffline(context(shard), LogThread::fail)) {
                indexes.truncateAfter(from);
            }
            return shard;
        });
    }

    /// Throws the error as an unchecked exception. Serves as the callback for I/O errors that cannot be handled.
    static void fail(IOException why) {
        throw new UncheckedIOException(why);
    }

    /// Runs `work` on the log thread and returns its result. Any exception is rethrown as an `IOException`.
    <T> T call(Work<T> work) throws IOException {
        var result = new CompletableFuture<T>();
        lane.post(() -> {
            try {
                result.complete(CachedReads.blocking(work::run));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return await(result);
    }

    /// Waits for a future that the log thread completes, and returns its result.
    <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            waiting.until(result);
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException known) throw new IOException(known.getMessage(), known);
            throw new IOException("writing the log failed: " + e.getCause(), e);
        }
    }

    @Override
    public void close() {
        stopThread.run();
    }
}
