// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the exceptions that failed a request. A client can repeat such a request at will, so at most one
/// stack trace is written in ten seconds. Thread-safe.
public final class FailedRequests {
    private static final Logger LOG = LoggerFactory.getLogger(FailedRequests.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private final AtomicLong silentUntilNanos;
    private final AtomicLong leftOut = new AtomicLong();
    private volatile Optional<Meter> meter = Optional.empty();

    FailedRequests(Clock clock) {
        this.clock = clock;
        silentUntilNanos = new AtomicLong(clock.nanos());
    }

    /// Starts counting failures in the given meter. Commands that serve no clients have no meter.
    public void countIn(Meter counting) {
        counting.add(ServerMetric.REQUESTS_FAILED, 0);
        meter = Optional.of(counting);
    }

    public void report(String request, Throwable fault) {
        meter.ifPresent(counting -> counting.add(ServerMetric.REQUESTS_FAILED, 1));
        long now = clock.nanos();
        long until = silentUntilNanos.get();
        if (now - until >= 0 && silentUntilNanos.compareAndSet(until, now + PAUSE_NANOS))
            LOG.error(
                    "request failed, please report this request=\"{}\" leftOut={}",
                    request,
                    leftOut.getAndSet(0),
                    fault);
        else leftOut.incrementAndGet();
    }
}
