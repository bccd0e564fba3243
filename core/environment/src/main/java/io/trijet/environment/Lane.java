// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A serial executor: runs tasks one at a time, in the order in which they were posted.
///
/// State owned by a lane is accessed only by tasks on that lane, so it needs no locks. A task that throws terminates
/// the lane: its state is no longer trusted, and the lane's creator stops the node.
public interface Lane {
    /// Enqueues internal work, such as completions and messages from other members; it is never rejected. Any
    /// thread. If a task posts another, nothing else runs in between: long work continues with `yieldThen`.
    void post(Runnable task);

    /// Enqueues a client's work. False when the lane is full: the caller must notify the client. Any thread.
    boolean offer(Runnable task);

    /// Runs `task` once at the end of the current pass, after the work that is ready now. This is where a pass
    /// batches its writes, fsyncs, sends and responses. On the lane only. A task deferred by a deferred task
    /// belongs to the next pass.
    void defer(Runnable task);

    /// Yields: runs `rest` after the lane has read its sockets, looked at its timers and done what was ready.
    /// Work whose length depends on data continues this way, in steps of well under a millisecond, so that
    /// heartbeats and requests wait for a few steps at most (`YieldedTasks`). On the lane only.
    void yieldThen(Runnable rest);

    /// Runs `task` at or after `deadlineNanos` of the environment's clock. On the lane only.
    Timer at(long deadlineNanos, Runnable task);

    /// Reports an exception that was caught and failed only this request. A server counts and logs it, and goes on.
    /// In the simulator it fails the run, as if nobody had caught it. Any thread.
    void requestFailed(String request, Throwable fault);

    /// True on the lane itself. For assertions.
    boolean isCurrent();

    /// A scheduled task.
    interface Timer {
        /// Keeps the task from running, unless it already ran. Idempotent.
        void cancel();
    }
}
