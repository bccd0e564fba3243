// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Waits, for a bounded time, until everything appended is on disk and on the replicas that keep up. Owned by the
/// shard's lane.
public final class AppendDrain {
    private final ReplicatedLog local;
    private final long deadlineNanos;
    private final BooleanSupplier isShipped;
    private final Runnable whenDrained;
    private boolean isDone;

    public AppendDrain(ReplicatedLog local, long deadlineNanos, BooleanSupplier isShipped, Runnable whenDrained) {
        this.local = local;
        this.deadlineNanos = deadlineNanos;
        this.isShipped = isShipped;
        this.whenDrained = whenDrained;
    }

    public void check(long nowNanos) {
        if (isDone) return;
        var log = local.log();
        boolean isFsynced = log.persistedEnd() == log.end();
        boolean isOver = nowNanos >= deadlineNanos;
        if (!isOver && !(isFsynced && isShipped.getAsBoolean())) return;
        isDone = true;
        try {
            local.saveMark();
        } catch (IOException e) {
            local.fail(e);
        }
        whenDrained.run();
    }
}
