// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.concurrent.CompletableFuture;

/// Limits the total bytes per second that all copiers send.
final class Throttle {
    private final long bytesPerSecond;
    private final MirrorTimer timer;
    private long freeAtNanos;

    /// Creates a throttle. A `bytesPerSecond` of 0 means unlimited.
    Throttle(long bytesPerSecond, MirrorTimer timer) {
        this.bytesPerSecond = bytesPerSecond;
        this.timer = timer;
        freeAtNanos = timer.nanos();
    }

    /// Reserves bandwidth, and completes when the given number of bytes may be sent.
    CompletableFuture<Void> take(long bytes) {
        if (bytesPerSecond == 0) return Steps.done();
        long now = timer.nanos();
        long begin = freeAtNanos - now > 0 ? freeAtNanos : now;
        freeAtNanos = begin + Math.round(bytes * 1e9 / bytesPerSecond);
        return timer.after(begin - now);
    }
}
