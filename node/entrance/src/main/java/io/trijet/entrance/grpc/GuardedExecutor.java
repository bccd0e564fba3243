// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Context;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// Runs the callbacks and timers of the gRPC port on an event loop, under `CallFaults`. Any thread.
///
/// A task belongs to the call in whose context it is submitted. A periodic task belongs to none, and runs again after
/// an exception. The loop's owner shuts it down.
final class GuardedExecutor extends AbstractEventExecutor {
    private final EventExecutor loop;
    private final CallFaults faults;

    GuardedExecutor(EventExecutor loop, CallFaults faults) {
        this.loop = loop;
        this.faults = faults;
    }

    /// On the loop of the call's connection, which spreads the work if there are several.
    @Override
    public void execute(Runnable task) {
        var call = GuardedCall.in(Context.current());
        (call == null ? loop : call.loop()).execute(guarded(Context.current(), task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return loop.schedule(guarded(Context.current(), task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return loop.scheduleAtFixedRate(guarded(Context.ROOT, task), delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit) {
        return loop.scheduleWithFixedDelay(guarded(Context.ROOT, task), delay, pause, unit);
    }

    private Runnable guarded(Context context, Runnable task) {
        return () -> faults.run(context, task);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return loop.inEventLoop(thread);
    }

    @Override
    public boolean isShuttingDown() {
        return loop.isShuttingDown();
    }

    @Override
    public boolean isShutdown() {
        return loop.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return loop.isTerminated();
    }

    @Override
    public Future<?> terminationFuture() {
        return loop.terminationFuture();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return loop.awaitTermination(timeout, unit);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException("the event loop belongs to the node");
    }

    @Override
    @SuppressWarnings("deprecation") // The interface requires it.
    public void shutdown() {
        throw new UnsupportedOperationException("the event loop belongs to the node");
    }
}
