// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.IntConsumer;

/// The I/O threads that serve a `LoadQueue`. Thread-safe; the lock is never held during I/O.
final class ReadThreads {
    private final ThreadPoolExecutor pool = IoExecutors.pool("disk-read", LoadQueue.MAX_RUNNING);
    private final LoadQueue queue = new LoadQueue();
    private final IntConsumer queueGauge;

    ReadThreads(IntConsumer queueGauge) {
        this.queueGauge = queueGauge;
    }

    /// Starts all threads now. Otherwise `submit` starts them, and waits until the kernel has scheduled each.
    void start() {
        pool.prestartAllCoreThreads();
    }

    /// Starts a load, and runs `loaded` on an I/O thread when all but its read-ahead is done.
    void submit(LoadQueue.Load load, Runnable loaded) {
        synchronized (queue) {
            queue.add(load, loaded);
        }
        dispatch();
    }

    private void dispatch() {
        List<LoadQueue.Piece> started;
        synchronized (queue) {
            started = queue.start();
            queueGauge.accept(queue.queuedCount());
        }
        for (var piece : started) pool.execute(() -> read(piece));
    }

    private void read(LoadQueue.Piece piece) {
        try {
            piece.read();
        } finally {
            List<Runnable> completed;
            synchronized (queue) {
                completed = queue.finish(piece);
            }
            completed.forEach(Runnable::run);
            dispatch();
        }
    }
}
