// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the progress of one step of a start every few seconds, so that an operator can tell a long start from a hung
/// one. A short step logs nothing. Owned by the code that runs the step.
public final class StartupProgress {
    private static final Logger LOG = LoggerFactory.getLogger(StartupProgress.class);
    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final Clock clock;
    private final String step;
    private final long total;
    private final String unit;
    private long done;
    private long reportedNanos;

    /// Begins a step such as "verifying the log", which has `total` units of work such as "bytes" or "files".
    public StartupProgress(Clock clock, String step, long total, String unit) {
        this.clock = clock;
        this.step = step;
        this.total = total;
        this.unit = unit;
        reportedNanos = clock.nanos();
    }

    /// Adds completed units of work. Returns true if it has logged the progress.
    public boolean advance(long units) {
        done += units;
        long now = clock.nanos();
        if (now - reportedNanos < INTERVAL_NANOS) return false;
        reportedNanos = now;
        LOG.info("still starting step=\"{}\" done={} total={} unit={}", step, done, total, unit);
        return true;
    }
}
