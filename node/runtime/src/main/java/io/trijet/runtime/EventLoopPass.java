// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.SingleThreadEventLoop;
import io.trijet.environment.Clock;
import io.trijet.environment.YieldedTasks;
import java.util.ArrayList;

/// Runs the work at the end of each pass of an event loop: first the lanes' deferred tasks (append, fsync, send,
/// respond), then the connections' writes, each with one system call.
///
/// A pass waits for ready sockets, reads them, runs queued tasks and due timers, gives yielded tasks a turn, and then
/// runs this. Owned by the loop's thread. A task deferred by a deferred task belongs to the next pass; that pass, like
/// one with yielded tasks, polls the sockets without blocking.
final class EventLoopPass {
    private final SingleThreadEventLoop loop;
    private ArrayList<Runnable> deferred = new ArrayList<>();
    private ArrayList<Runnable> running = new ArrayList<>();
    private final ArrayList<Runnable> writes = new ArrayList<>();
    private final YieldedTasks yielded;
    private final Clock clock;
    private final LongestTask longestTask;
    private boolean armed;
    private boolean ending;

    EventLoopPass(SingleThreadEventLoop loop, Clock clock, LongestTask longestTask) {
        this.clock = clock;
        this.longestTask = longestTask;
        this.loop = loop;
        this.yielded = new YieldedTasks(clock);
    }

    /// Runs `task` once at the end of the current event loop iteration.
    void defer(Runnable task) {
        assert loop.inEventLoop() : "deferred from outside the loop";
        deferred.add(task);
        arm();
    }

    /// Runs `write` once after all deferred tasks of the current event loop iteration. A deferred task may call
    /// this too.
    void write(Runnable write) {
        assert loop.inEventLoop() : "written from outside the loop";
        writes.add(write);
        arm();
    }

    /// Runs `rest` in a later event loop iteration, after the I/O and tasks that are ready by then.
    void yieldThen(Runnable rest) {
        assert loop.inEventLoop() : "yielded from outside the loop";
        yielded.add(rest);
        arm();
    }

    /// Runs `task` now, and records its duration.
    void runTimed(Runnable task) {
        long startNanos = clock.nanos();
        task.run();
        longestTask.record(clock.nanos() - startNanos);
    }

    private void arm() {
        if (armed || ending) return;
        armed = true;
        loop.executeAfterEventLoopIteration(this::end);
    }

    private void end() {
        armed = false;
        ending = true;
        try {
            runDeferred();
            // A write may free space and so cause another one. They are few, and each adds at most itself
            // again.
            for (int i = 0; i < writes.size(); i++) runTimed(writes.get(i));
        } finally {
            writes.clear();
            ending = false;
            // Uses the task queue, which keeps the loop from waiting for sockets; a direct call would run in
            // this pass.
            if (!deferred.isEmpty() || !yielded.isEmpty()) loop.execute(this::beginPass);
        }
    }

    private void beginPass() {
        // The loop has shut down and is draining its queue, so there is no next pass.
        if (loop.isShutdown()) return;
        arm();
        // Yielded tasks run after newly arrived input and due timers, which are queued by now.
        if (!yielded.isEmpty()) loop.execute(yielded::takeTurn);
    }

    private void runDeferred() {
        var tasks = deferred;
        deferred = running;
        running = tasks;
        for (var task : tasks) task.run();
        tasks.clear();
    }
}
