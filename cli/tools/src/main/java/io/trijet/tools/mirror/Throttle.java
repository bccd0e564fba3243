// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import java.util.concurrent.TimeUnit;

/// Limit of the bytes a second that all copiers send together. Any thread.
final class Throttle {
    private final long bytesPerSecond;
    private long freeAtNanos = System.nanoTime();

    /// 0: no limit.
    Throttle(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Waits until these may be sent.
    void take(long bytes) throws InterruptedException {
        if (bytesPerSecond > 0) TimeUnit.NANOSECONDS.sleep(book(bytes));
    }

    private synchronized long book(long bytes) {
        long now = System.nanoTime();
        long begin = freeAtNanos - now > 0 ? freeAtNanos : now;
        freeAtNanos = begin + Math.round(bytes * 1e9 / bytesPerSecond);
        return begin - now;
    }
}
