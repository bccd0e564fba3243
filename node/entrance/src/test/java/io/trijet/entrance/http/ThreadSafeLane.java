// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.environment.Lane;
import java.util.Queue;

/// A simulated lane that accepts tasks from any thread. Those of other threads wait in `inbox` for `owner`, the thread
/// that runs the simulator.
record ThreadSafeLane(Lane lane, Thread owner, Queue<Runnable> inbox) implements Lane {
    private boolean isOwner() {
        return Thread.currentThread().equals(owner);
    }

    @Override
    public void post(Runnable task) {
        if (isOwner()) lane.post(task);
        else inbox.add(() -> lane.post(task));
    }

    @Override
    public boolean offer(Runnable task) {
        post(task);
        return true;
    }

    @Override
    public void defer(Runnable task) {
        lane.defer(task);
    }

    @Override
    public void yieldThen(Runnable rest) {
        lane.yieldThen(rest);
    }

    @Override
    public Timer at(long deadlineNanos, Runnable task) {
        return lane.at(deadlineNanos, task);
    }

    @Override
    public void requestFailed(String request, Throwable fault) {
        lane.requestFailed(request, fault);
    }

    @Override
    public boolean isCurrent() {
        return isOwner() && lane.isCurrent();
    }
}
