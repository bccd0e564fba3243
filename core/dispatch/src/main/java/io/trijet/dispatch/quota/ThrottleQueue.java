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
    /// The estimated heap size of a task and its timer.
    private static final long TASK_BYTES = 200;

    /// A delayed task. Owned by the lane.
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

    /// Delays the task until `untilNanos`, or until `release` is called. Returns false, without running the task,
    /// if the queue is full or closed.
    boolean hold(long untilNanos, long bytes, Runnable task) {
        if (isClosed || !memory.admits(bytes) || !room.tryAcquire(bytes)) return false;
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
        room.release(one.bytes);
        memory.release(TASK_BYTES + one.bytes);
        one.task.run();
    }

    /// Runs all delayed tasks without further delay.
    void release() {
        lane.post(() -> List.copyOf(held).forEach(this::end));
    }

    /// Releases all delayed tasks and accepts no more, so that no response is lost when the node stops.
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
