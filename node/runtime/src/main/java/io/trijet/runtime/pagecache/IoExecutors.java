// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the threads that wait for the disk, and passes their results to lanes.
final class IoExecutors {
    private static final Logger LOG = LoggerFactory.getLogger(IoExecutors.class);

    private IoExecutors() {}

    /// Returns a pool whose threads start on demand and never end. It cannot be shut down, because
    /// an interrupt would close the channel that a thread is reading.
    static ThreadPoolExecutor pool(String name, int threadCount) {
        var threads = Thread.ofPlatform().name(name + "-", 0).daemon(true).factory();
        return new ThreadPoolExecutor(
                threadCount, threadCount, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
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
