// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the checksum computations of one shard, one at a time. Callers that request the same range share the result;
/// other ranges are rejected meanwhile. Owned by the shard's lane.
public final class ChecksumRuns {
    private final Log log;
    private final LongSupplier safeEnd;
    private final Scope lane;
    private final Tuning tuning;
    private @Nullable ChecksumRun latest;

    public ChecksumRuns(Log log, LongSupplier safeEnd, Scope lane, Tuning tuning) {
        this.tuning = tuning;
        this.log = log;
        this.safeEnd = safeEnd;
        this.lane = lane;
        lane.whenClosed(() -> {
            if (latest != null) latest.end();
        });
    }

    /// Requests the checksum of `[from, to)`. Both ends must be record boundaries, and are clamped to the committed
    /// part of the local log.
    public void request(long from, long to, ChecksumCaller caller) {
        long first = Math.max(from, log.startPosition());
        long end = Math.max(first, Math.min(to, safeEnd.getAsLong()));
        var running = latest;
        if (running != null && running.join(first, end, caller)) return;
        if (running != null && running.isRunning()) {
            caller.rejected("a checksum of " + running + ", is being computed");
            return;
        }
        var run = new ChecksumRun(log, lane, first, end, tuning);
        latest = run;
        run.start(caller);
    }
}
