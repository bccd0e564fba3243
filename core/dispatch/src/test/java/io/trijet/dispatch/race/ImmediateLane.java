// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import io.trijet.environment.Lane;

/// A lane that any thread may use, unlike a simulated one. Tasks run at once on the caller's thread; timers never fire.
public final class ImmediateLane implements Lane {
    @Override
    public void post(Runnable task) {
        task.run();
    }

    @Override
    public boolean offer(Runnable task) {
        task.run();
        return true;
    }

    @Override
    public void defer(Runnable task) {
        task.run();
    }

    @Override
    public void yieldThen(Runnable rest) {
        rest.run();
    }

    @Override
    public Lane.Timer at(long deadlineNanos, Runnable task) {
        return () -> {};
    }

    @Override
    public void requestFailed(String request, Throwable fault) {
        throw new AssertionError(request, fault);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }
}
