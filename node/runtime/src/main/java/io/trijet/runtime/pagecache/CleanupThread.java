// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import io.netty.util.concurrent.FastThreadLocalThread;
import io.trijet.environment.Lane;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process's thread that deletes, closes and unmaps files for the event loops. Thread-safe.
///
/// The kernel frees a file's blocks and pages in the call that drops its last name, descriptor or mapping, which can
/// take seconds. Tasks run in order, so if a file is closed and then deleted, its space is free when the callback runs.
public final class CleanupThread {
    /// The size from which freeing a file is worth a thread switch.
    static final long LARGE_BYTES = 1 << 20;

    /// The maximum number of offered tasks that wait, each of which may hold a file descriptor.
    static final int MAX_OFFERED = 128;

    /// With less free space than this, the caller may need a file's blocks for its next write.
    private static final long MIN_USABLE_BYTES = 1 << 30;

    private static final Logger LOG = LoggerFactory.getLogger(CleanupThread.class);
    private static final Executor THREAD = IoExecutors.pool("disk-cleanup", 1);
    private static final Semaphore ROOM = new Semaphore(MAX_OFFERED);

    private CleanupThread() {}

    /// Deletes a file if it exists, then runs `deleted` or `failed` on `lane`.
    public static void delete(Path file, Lane lane, Runnable deleted, Consumer<IOException> failed) {
        THREAD.execute(() -> {
            try {
                Files.deleteIfExists(file);
                IoExecutors.post(lane::post, deleted);
            } catch (IOException e) {
                IoExecutors.post(lane::post, () -> failed.accept(e));
            }
        });
    }

    /// Keeps a large file open while an event loop removes its name, so that this thread frees its blocks after the
    /// result is closed.
    public static Closeable hold(Path file, FileStore store) {
        try {
            if (isEventLoop() && file.toFile().length() >= LARGE_BYTES)
                return new SharedChannel(file, FileChannel.open(file), store);
        } catch (IOException e) {
            LOG.debug("file is freed on the event loop file={}", file, e);
        }
        return () -> {};
    }

    /// Offers to close what may be the last reference to a file. If it returns false, the caller must do that.
    static boolean offerRelease(FileStore store, long fileBytes, Closeable reference) {
        try {
            return fileBytes >= LARGE_BYTES && store.getUsableSpace() >= MIN_USABLE_BYTES && offer(reference);
        } catch (IOException _) {
            return false;
        }
    }

    /// Queues a task. Returns false if the queue is full, or if the caller is not an event loop and so can wait.
    static boolean offer(Closeable task) {
        if (!isEventLoop() || !ROOM.tryAcquire()) return false;
        THREAD.execute(() -> {
            try {
                task.close();
            } catch (IOException e) {
                LOG.warn("closing a file failed reason=\"{}\"", e.toString());
            } finally {
                ROOM.release();
            }
        });
        return true;
    }

    private static boolean isEventLoop() {
        return Thread.currentThread() instanceof FastThreadLocalThread;
    }
}
