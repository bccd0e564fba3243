// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.request.PendingRequestLimit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Requests and responses that are delayed because a quota is exceeded. Any thread may submit them; each resumes on the
/// lane.
final class ThrottleQueue {
    static final Tunable MAX = new Tunable("ThrottleQueue.MAX", 10_000, 1);
    private static final Tunable MAX_BYTES = new Tunable("ThrottleQueue.MAX_BYTES", 16 << 20, 4096);
    /// A task with its timer.
    private static final long TASK_BYTES = 200;
    /// So much may wait even if the share is used up, because quotas matter most under overload.
    private static final long ASSURED_BYTES = 2 << 20;

    /// Owned by the lane.
    private static final class Held {
        private final Runnable task;
        private final long bytes;
        private Lane.Timer timer = () -> {};

        private Held(Runnable task, long bytes) {
            this.task = task;
            this.bytes = bytes;
        }
    }

    private final Lane lane;
    private final Clock clock;
    private final MemoryAccount memory;
    private final PendingRequestLimit room;
    private final Set<Held> held = new LinkedHashSet<>();
    private volatile boolean isClosed;

    ThrottleQueue(Lane lane, Clock clock, MemoryAccount memory, Tuning tuning) {
        this.memory = memory;
        this.lane = lane;
        this.clock = clock;
        room = new PendingRequestLimit("held-back", tuning.get(MAX), tuning.get(MAX_BYTES));
    }

    /// Runs the task at this time, or once it is released. False if there is no room: then it is the caller's.
    boolean hold(long untilNanos, long bytes, Runnable task) {
        boolean fits = memory.heldBytes() + bytes <= ASSURED_BYTES || memory.hasRoom(bytes);
        if (isClosed || !fits || !room.take(bytes)) return false;
        memory.reserve(TASK_BYTES + bytes);
        lane.post(() -> {
            var one = new Held(task, bytes);
            held.add(one);
            one.timer = lane.at(untilNanos, () -> end(one));
            if (isClosed) end(one);
        });
        return true;
    }

    private void end(Held one) {
        if (!held.remove(one)) return;
        one.timer.cancel();
        room.give(one.bytes);
        memory.release(TASK_BYTES + one.bytes);
        one.task.run();
    }

    /// Why they were held back is no more: all go on now.
    void release() {
        lane.post(() -> List.copyOf(held).forEach(this::end));
    }

    /// The node is about to stop: nobody waits for nothing, and nobody loses an answer.
    void close() {
        isClosed = true;
        release();
    }

    boolean isClosed() {
        return isClosed;
    }

    long nowNanos() {
        return clock.nanos();
    }
}
