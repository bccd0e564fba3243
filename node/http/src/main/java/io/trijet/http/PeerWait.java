// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The deadline of one connection's wait for its peer to send or to read.
///
/// The connection's thread begins and ends a wait. Any other thread may abort it: that interrupts the connection's
/// thread, which closes the socket.
final class PeerWait {
    /// The waiting thread; null while the connection is not waiting.
    private @Nullable Thread thread;

    private long sinceNanos;
    private long untilNanos;

    synchronized void begin(Duration timeout) {
        thread = Thread.currentThread();
        sinceNanos = System.nanoTime();
        untilNanos = sinceNanos + timeout.toNanos();
    }

    synchronized void end() {
        thread = null;
    }

    /// Returns how long the current wait has lasted, or -1 if the connection is not waiting.
    synchronized long waitedNanos(long nowNanos) {
        return thread == null ? -1 : Math.max(0, nowNanos - sinceNanos);
    }

    synchronized boolean isOverdue(long nowNanos) {
        return thread != null && nowNanos - untilNanos > 0;
    }

    /// Aborts the wait by interrupting the thread. Returns false and does nothing if the wait has already ended.
    synchronized boolean abort() {
        if (thread == null) return false;
        thread.interrupt();
        thread = null;
        return true;
    }
}
