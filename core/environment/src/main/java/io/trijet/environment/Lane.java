// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A serial executor: runs tasks one at a time, in the order in which they were posted.
///
/// State owned by a lane is accessed only by tasks on that lane, so it needs no locks. A task that throws terminates
/// the lane: its state is no longer trusted, and the lane's creator stops the node.
public interface Lane {
    /// Enqueues internal work, such as a completion or a message from another member; it is never rejected.
    /// Thread-safe. Posting does not yield to sockets and timers, so long-running work must use `yieldThen`
    /// instead.
    void post(Runnable task);

    /// Enqueues a client's work. Returns false if the lane is full; the caller must then notify the client.
    /// Thread-safe.
    boolean offer(Runnable task);

    /// Runs `task` once at the end of the current event loop iteration, after the work that is ready now. Used to
    /// batch writes, fsyncs, sends and responses. A task deferred by a deferred task runs in the next iteration.
    /// Must be called on the lane.
    void defer(Runnable task);

    /// Runs `rest` after the event loop has polled its sockets and timers and run the ready tasks. Long-running
    /// work uses this to split itself into steps of well under a millisecond, so that it does not delay heartbeats
    /// and requests. Must be called on the lane.
    void yieldThen(Runnable rest);

    /// Runs `task` at or after `deadlineNanos` of the environment's clock. Must be called on the lane.
    Timer at(long deadlineNanos, Runnable task);

    /// Reports a caught exception that failed only this request. A server counts and logs it, and continues. The
    /// simulator fails the run, as for an uncaught exception. Thread-safe.
    void requestFailed(String request, Throwable fault);

    /// Returns whether the caller is running on this lane. Intended for assertions.
    boolean isCurrent();

    /// A scheduled task.
    interface Timer {
        /// Cancels the task, unless it has already run. Idempotent.
        void cancel();
    }
}
