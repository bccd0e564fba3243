// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the threads that wait for the disk, and passes their results to lanes.
final class IoExecutors {
    private static final Logger LOG = LoggerFactory.getLogger(IoExecutors.class);
    private static final int SCHED_BATCH = 3;

    private IoExecutors() {}

    /// Returns a pool whose threads start on demand and never end. It cannot be shut down, because
    /// an interrupt would close the channel that a thread is reading.
    static ThreadPoolExecutor pool(String name, int threadCount) {
        var threads = Thread.ofPlatform().name(name + "-", 0).daemon(true).factory();
        ThreadFactory yielding = work -> threads.newThread(() -> {
            stopPreempting();
            work.run();
        });
        return new ThreadPoolExecutor(
                threadCount, threadCount, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), yielding);
    }

    /// Keeps the calling thread from preempting event loops, which would otherwise queue for a core behind dozens
    /// of I/O threads.
    ///
    /// The thread must keep its nice value. The last thread of a killed process frees its memory before the sockets
    /// close, and that is usually the one with the smallest CPU share. So a smaller share delays failover.
    private static void stopPreempting() {
        try (var arena = Arena.ofConfined()) {
            var parameters = arena.allocate(ValueLayout.JAVA_INT);
            LinuxCall.SCHED_SETSCHEDULER.callInt(0, SCHED_BATCH, parameters.address());
        }
    }

    /// Posts a callback, unless the event loop has shut down.
    static void post(Executor loop, Runnable callback) {
        try {
            loop.execute(callback);
        } catch (RejectedExecutionException e) {
            LOG.debug("I/O completed after shutdown", e);
        }
    }
}
