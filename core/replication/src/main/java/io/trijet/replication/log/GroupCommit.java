// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane.Timer;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Group commit: fsyncs the log once for the writes of several passes, if `flush` is `SYNC`.
///
/// An fsync has a fixed cost in system calls, block requests and wake-ups, regardless of its size. So after one that
/// covered `GATHER_FROM_BYTES` or more, the next starts `gather` after that one started, or as soon as `ENOUGH_BYTES`
/// are pending, and covers everything written meanwhile. After a smaller one the next starts immediately, so a few
/// synchronous clients never wait for others. The idea is PostgreSQL's `commit_delay` with its `commit_siblings`.
/// The first appends of a burst also wait for the rest, as `BurstRule` decides.
///
/// Only the leader batches, on behalf of all replicas: it ships a batch when its fsync starts, and followers fsync
/// immediately. If each member batched on its own, a message would wait twice.
///
/// Owned by the shard's lane. No fsync starts after the member's scope has closed.
final class GroupCommit {
    static final Tunable GATHER_FROM_BYTES = new Tunable("GroupCommit.GATHER_FROM_BYTES", 8 * 1024, 1);
    static final Tunable ENOUGH_BYTES = new Tunable("GroupCommit.ENOUGH_BYTES", 64 * 1024, 1);

    private final Log log;
    private final Scope scope;
    private final Clock clock;
    private final long gatherNanos;
    private final Runnable whenGathered;
    private final Consumer<IOException> failed;
    private final BurstRule burst;
    private final int gatherFromBytes;
    private final int enoughBytes;
    private long requestedEnd;
    private long lastBatchBytes;
    private long beganNanos;
    private long dueNanos;
    /// The timer of the deferred fsync; null if none is deferred.
    private @Nullable Timer timer;

    /// Creates a group commit. `whenGathered` is called each time a deferred fsync starts because its delay has
    /// elapsed.
    GroupCommit(
            Log log,
            Scope scope,
            Clock clock,
            long gatherNanos,
            Runnable whenGathered,
            Consumer<IOException> failed,
            Tuning tuning) {
        enoughBytes = tuning.get(ENOUGH_BYTES);
        gatherFromBytes = tuning.get(GATHER_FROM_BYTES);
        this.whenGathered = whenGathered;
        this.log = log;
        this.scope = scope;
        this.clock = clock;
        this.gatherNanos = gatherNanos;
        this.failed = failed;
        burst = new BurstRule(gatherNanos, tuning);
        requestedEnd = log.end();
    }

    void appended() {
        burst.appended(clock.nanos());
    }

    void safe(long end) {
        burst.safe(end, clock.nanos());
    }

    /// Called after a write to the log. Starts an fsync now, or defers it so that it covers further writes.
    void written(boolean leads) throws IOException {
        // The write itself may have failed the member.
        if (!scope.isOpen()) return;
        long now = clock.nanos();
        long due = burst.waitUntil(now);
        if (lastBatchBytes >= gatherFromBytes) due = Math.max(due, beganNanos + gatherNanos);
        if (!leads || log.end() - requestedEnd >= enoughBytes || due <= now) {
            fsync();
        } else if (timer == null || due != dueNanos) {
            if (timer != null) timer.cancel();
            dueNanos = due;
            timer = scope.at(due, this::fsyncGathered);
        }
    }

    /// Returns true if everything written from `position` on waits for a deferred fsync.
    boolean isDeferred(long position) {
        return timer != null && position >= requestedEnd;
    }

    private void fsyncGathered() {
        timer = null;
        try {
            fsync();
            whenGathered.run();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    private void fsync() throws IOException {
        if (timer != null) timer.cancel();
        timer = null;
        beganNanos = clock.nanos();
        lastBatchBytes = log.end() - requestedEnd;
        requestedEnd = log.end();
        burst.fsyncBegins(requestedEnd, beganNanos);
        log.persist();
    }
}
