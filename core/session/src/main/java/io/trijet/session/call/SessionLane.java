// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.environment.Clock;
import io.trijet.environment.Job;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.request.RequestGuard;
import java.util.concurrent.TimeUnit;

/// The lane that owns all sessions and calls of a node, with the broker's clock.
///
/// It holds no replicated state, so an exception fails only the current call, not the node.
public final class SessionLane {
    private final Lane lane;
    private final Clock clock;
    private final RequestGuard guard;
    private final Tuning tuning;

    public SessionLane(Lane lane, Clock clock, Tuning tuning) {
        this.tuning = tuning;
        this.lane = lane;
        this.clock = clock;
        guard = RequestGuard.outsideShards(lane);
    }

    public Tuning tuning() {
        return tuning;
    }

    public int tuned(Tunable tunable) {
        return tuning.get(tunable);
    }

    public long nanos() {
        return clock.nanos();
    }

    public long wallMillis() {
        return clock.wallMillis();
    }

    /// Runs `task` after the other work that is ready. Must be called on the lane.
    public void yieldThen(Runnable task) {
        lane.yieldThen(() -> run(task));
    }

    /// Returns an idle job whose steps do not belong to a call. It lives as long as the lane.
    public Job job(String name, Job.Step step) {
        return Job.in(Scope.on(lane), name, ReadPriority.CLIENT, step).guardedBy(this::run);
    }

    /// Posts a task that does not belong to a call. Thread-safe.
    public void post(Runnable task) {
        lane.post(() -> run(task));
    }

    public void after(long delayNanos, Runnable task) {
        lane.at(nanos() + delayNanos, () -> run(task));
    }

    /// Runs `task` every second, even after a run has thrown.
    public void everySecond(Runnable task) {
        after(TimeUnit.SECONDS.toNanos(1), () -> {
            everySecond(task);
            task.run();
        });
    }

    /// Runs `task` on the calling thread, and returns false if it throws. Thread-safe.
    boolean run(Runnable task) {
        return guard.run("gRPC call", task);
    }

    Lane lane() {
        return lane;
    }
}
