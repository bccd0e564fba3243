// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A lane with a lifetime: once the scope is closed, no task that was given to it runs, whether it was posted,
/// deferred, yielded or scheduled, or waits for a load.
///
/// Each shard has a scope, and each term in which it leads has a child of that. A component that runs in a scope
/// therefore needs no stop flag, and cannot outlive it. It releases what it holds in `whenClosed`.
///
/// Owned by its lane. `post`, `offer`, `deliver` and `isOpen` are thread-safe.
public final class Scope implements Lane {
    private final Lane lane;
    /// The head of a ring of the timers, children and listeners that `close` must end, oldest first.
    private final Member members = new Member(() -> {});

    private @Nullable Timer placeInParent;
    private volatile boolean isClosed;

    private Scope(Lane lane) {
        this.lane = lane;
    }

    /// Opens a scope on `lane`. If that is a scope itself, the new one closes with it at the latest; the call must
    /// then come from the lane, or precede the lane's use of that scope.
    public static Scope on(Lane lane) {
        if (!(lane instanceof Scope parent)) return new Scope(lane);
        var child = new Scope(parent.lane);
        child.placeInParent = parent.whenClosed(child::close);
        return child;
    }

    /// Returns a scope on `lane` that is closed already, and so runs nothing.
    public static Scope closedOn(Lane lane) {
        var scope = new Scope(lane instanceof Scope parent ? parent.lane : lane);
        scope.isClosed = true;
        return scope;
    }

    public boolean isOpen() {
        return !isClosed;
    }

    /// Has `delivery` pass `task` to the underlying lane, for a network that runs a task at once where it can. The
    /// task is still dropped if the scope has closed.
    public void deliver(Runnable task, BiConsumer<Lane, Runnable> delivery) {
        delivery.accept(lane, whileOpen(task));
    }

    /// Runs `cleanup` when the scope closes, or now if it has. Cancelling the result withdraws it.
    public Timer whenClosed(Runnable cleanup) {
        var member = new Member(cleanup);
        if (isClosed) cleanup.run();
        else member.link(members);
        return member::unlink;
    }

    /// Cancels the timers, closes the children and runs the cleanups, newest first. Idempotent.
    public void close() {
        isClosed = true;
        if (placeInParent != null) placeInParent.cancel();
        for (var newest = members.previous; newest != members; newest = members.previous) {
            newest.unlink();
            newest.end();
        }
    }

    @Override
    public void post(Runnable task) {
        if (!isClosed) lane.post(whileOpen(task));
    }

    /// Runs exactly one of the two on the lane. Use it for a task that owns something, or whose caller waits.
    public void post(Runnable task, Runnable ifClosed) {
        lane.post(() -> (isClosed ? ifClosed : task).run());
    }

    @Override
    public boolean offer(Runnable task) {
        return !isClosed && lane.offer(whileOpen(task));
    }

    /// Runs exactly one of the two on the lane, unless the lane is full, in which case it returns false.
    public boolean offer(Runnable task, Runnable ifClosed) {
        return lane.offer(() -> (isClosed ? ifClosed : task).run());
    }

    @Override
    public void defer(Runnable task) {
        if (!isClosed) lane.defer(whileOpen(task));
    }

    @Override
    public void yieldThen(Runnable rest) {
        if (!isClosed) lane.yieldThen(whileOpen(rest));
    }

    @Override
    public Timer at(long deadlineNanos, Runnable task) {
        var alarm = new Alarm(task);
        if (isClosed) return alarm;
        alarm.timer = lane.at(deadlineNanos, alarm);
        alarm.link(members);
        return alarm;
    }

    @Override
    public void requestFailed(String request, Throwable fault) {
        lane.requestFailed(request, fault);
    }

    @Override
    public boolean isCurrent() {
        return lane.isCurrent();
    }

    private Runnable whileOpen(Runnable task) {
        return () -> {
            if (!isClosed) task.run();
        };
    }

    /// An element of the ring. Outside a ring it points to itself.
    private static class Member {
        final Runnable task;
        private Member previous = this;
        private Member next = this;

        Member(Runnable task) {
            this.task = task;
        }

        void end() {
            task.run();
        }

        final void link(Member head) {
            previous = head.previous;
            next = head;
            previous.next = this;
            head.previous = this;
        }

        final void unlink() {
            previous.next = next;
            next.previous = previous;
            previous = this;
            next = this;
        }
    }

    private static final class Alarm extends Member implements Timer, Runnable {
        private @Nullable Timer timer;

        Alarm(Runnable task) {
            super(task);
        }

        @Override
        public void run() {
            unlink();
            task.run();
        }

        @Override
        public void cancel() {
            unlink();
            if (timer != null) timer.cancel();
        }

        @Override
        void end() {
            cancel();
        }
    }
}
