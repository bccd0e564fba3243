// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.text;

import io.trijet.environment.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/// A rate-limited log for events that any client can cause: at most one line per second, with the number of lines
/// suppressed.
///
/// Thread-safe. Two threads may both write at the same instant, which does no harm.
public final class RejectionLog {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Logger log;
    private final Clock clock;
    private final AtomicLong silentUntilNanos;
    private final AtomicLong leftOut = new AtomicLong();

    public RejectionLog(Logger log, Clock clock) {
        this.log = log;
        this.clock = clock;
        this.silentUntilNanos = new AtomicLong(clock.nanos());
    }

    /// Logs a rejection with its reason and the remote address, unless the rate limit suppresses the line.
    public void rejected(String what, Object remote, String why) {
        long now = clock.nanos();
        long until = silentUntilNanos.get();
        boolean mayWrite = now - until >= 0 && silentUntilNanos.compareAndSet(until, now + PAUSE_NANOS);
        if (mayWrite) {
            log.warn("{} remote={} reason=\"{}\" leftOut={}", what, remote, why, leftOut.getAndSet(0));
        } else {
            leftOut.incrementAndGet();
        }
    }
}
