// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A `Lane` on a Netty event loop that also owns connections, so that a request is read, appended and answered
/// on one thread.
///
/// At most `limit` offered tasks wait; posted ones are limited by their senders. The first task that throws
/// ends the lane: no further task runs, and `whenFailed` stops the node.
public final class EventLoopLane implements Lane {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoopLane.class);

    private final String name;
    private final SingleThreadEventLoop loop;
    private final EventLoopPass passEnd;
    private final Executor inbox;
    private final Clock clock;
    private final int limit;
    private final Consumer<Throwable> whenFailed;
    private final FailedRequests failedRequests;
    private final AtomicInteger offered = new AtomicInteger();
    /// Whether a task has thrown an exception, after which this executor runs no more tasks. Written by the loop's
    /// thread; read by any thread.
    private volatile boolean failed;

    EventLoopLane(
            String name,
            LoopAndPassEnd place,
            Clock clock,
            int limit,
            Consumer<Throwable> whenFailed,
            FailedRequests failedRequests) {
        this.failedRequests = failedRequests;
        this.name = name;
        this.loop = place.loop();
        this.passEnd = place.passEnd();
        this.inbox = place.inbox();
        this.clock = clock;
        this.limit = limit;
        this.whenFailed = whenFailed;
    }

    /// An event loop with two ways to schedule work on it: `passEnd` runs tasks at the end of an iteration, and
    /// `inbox` accepts tasks from any thread.
    record LoopAndPassEnd(SingleThreadEventLoop loop, EventLoopPass passEnd, Executor inbox) {}

    /// Returns the event loop on which this executor runs. Requests from connections on that loop need no thread
    /// switch.
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void post(Runnable task) {
        inbox.execute(() -> enter(task));
    }

    @Override
    public boolean offer(Runnable task) {
        if (offered.incrementAndGet() > limit) {
            offered.decrementAndGet();
            return false;
        }
        inbox.execute(() -> {
            offered.decrementAndGet();
            enter(task);
        });
        return true;
    }

    @Override
    public void defer(Runnable task) {
        passEnd.defer(() -> enter(task));
    }

    @Override
    public void yieldThen(Runnable rest) {
        passEnd.yieldThen(() -> enter(rest));
    }

    @Override
    public Timer at(long deadlineNanos, Runnable task) {
        assert isCurrent() : "timer set from outside lane " + name;
        long delay = Math.max(0, deadlineNanos - clock.nanos());
        var scheduled = loop.schedule(() -> enter(task), delay, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public void requestFailed(String request, Throwable fault) {
        failedRequests.report(request, fault);
    }

    @Override
    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    /// Runs `task` immediately, as part of the current event loop iteration. Must be called on this lane's thread.
    /// Used to process bytes received from a socket.
    public void enter(Runnable task) {
        assert isCurrent() : "entered from outside lane " + name;
        if (failed) return;
        try {
            passEnd.runTimed(task);
        } catch (Throwable e) {
            failed = true;
            // This is expected during shutdown, when the loops terminate one after another.
            if (e instanceof RejectedExecutionException && loop.isShuttingDown()) return;
            LOG.error("lane failed, its state is no longer trusted lane={}", name, e);
            whenFailed.accept(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
