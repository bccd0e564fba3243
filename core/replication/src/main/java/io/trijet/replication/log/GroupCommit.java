// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.Lane.Timer;
import io.trijet.storage.Log;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Group commit: fsyncs the log once for the writes of several passes, if `flush` is `SYNC`.
///
/// An fsync has a fixed cost in system calls, block requests and wake-ups, regardless of its size. So it is put off for
/// up to `gather`, unless `ENOUGH_BYTES` are pending, in two cases:
///
/// - The one before it covered `GATHER_FROM_BYTES` or more: it starts `gather` after that one started.
/// - `GATHER_FROM_WRITERS` or more appends have lately been waiting at once, and fewer are here now: it starts when the
///   others have come, or `gather` after the first.
///
/// Otherwise it starts immediately, so a few synchronous clients never wait for others. The idea is PostgreSQL's
/// `commit_delay` with its `commit_siblings`.
///
/// Only the leader batches, on behalf of all replicas: it ships a batch when its fsync starts, and followers fsync
/// immediately. If each member batched on its own, a message would wait twice.
///
/// Owned by the shard's lane.
final class GroupCommit {
    static final int GATHER_FROM_BYTES = 8 * 1024;
    static final int GATHER_FROM_WRITERS = 8;
    static final int ENOUGH_BYTES = 64 * 1024;
    /// More are not waited for, which also bounds how long a burst is remembered.
    private static final int MAX_WRITERS = 128;

    private final Log log;
    private final Lane lane;
    private final Clock clock;
    private final long gatherNanos;
    private final Runnable whenGathered;
    private final Consumer<IOException> failed;
    private final LongSupplier safeEnd;
    // The last fsync: up to where, how many bytes and appends, and when.
    private long asked;
    private long carried;
    private int carriedCount;
    private long beganNanos;
    // The appends that wait for the next one, and since when.
    private int pendingCount;
    private long pendingSinceNanos;
    /// The most appends that were unacknowledged at once. It decays with each fsync that sees fewer.
    private int writerCount;
    private long dueNanos;
    private boolean isStopped;
    /// Fires when the next fsync is due. Null while none is deferred.
    private @Nullable Timer timer;

    /// `whenGathered` is notified when the delay has elapsed and a deferred fsync has started.
    GroupCommit(
            Log log,
            LongSupplier safeEnd,
            Lane lane,
            Clock clock,
            long gatherNanos,
            Runnable whenGathered,
            Consumer<IOException> failed) {
        this.safeEnd = safeEnd;
        this.whenGathered = whenGathered;
        this.log = log;
        this.lane = lane;
        this.clock = clock;
        this.gatherNanos = gatherNanos;
        this.failed = failed;
        asked = log.end();
    }

    /// One more append waits for the next fsync.
    void appended() {
        if (pendingCount++ == 0) pendingSinceNanos = clock.nanos();
    }

    /// A pass wrote something: it is fsynced now or soon, together with the data that is already deferred.
    void written(boolean leads) throws IOException {
        if (isStopped) return;
        long now = clock.nanos();
        long due = leads && log.end() - asked < ENOUGH_BYTES ? gatherUntil(now) : now;
        if (due - now <= 0) {
            fsync();
        } else if (timer == null || due != dueNanos) {
            if (timer != null) timer.cancel();
            dueNanos = due;
            timer = lane.at(due, this::fsyncGathered);
        }
    }

    private long gatherUntil(long now) {
        if (writerCount >= GATHER_FROM_WRITERS && pendingCount < writerCount) return pendingSinceNanos + gatherNanos;
        return carried >= GATHER_FROM_BYTES ? beganNanos + gatherNanos : now;
    }

    /// True if everything written from `position` on waits for a deferred fsync.
    boolean isPutOff(long position) {
        return timer != null && position >= asked;
    }

    private void fsyncGathered() {
        timer = null;
        if (isStopped) return;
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
        int unacknowledged = pendingCount + (safeEnd.getAsLong() < asked ? carriedCount : 0);
        writerCount = Math.max(Math.min(unacknowledged, MAX_WRITERS), writerCount * 7 / 8);
        carriedCount = pendingCount;
        pendingCount = 0;
        beganNanos = clock.nanos();
        carried = log.end() - asked;
        asked = log.end();
        log.persist();
    }

    /// No further fsyncs are started.
    void stop() {
        isStopped = true;
        if (timer != null) timer.cancel();
        timer = null;
    }
}
