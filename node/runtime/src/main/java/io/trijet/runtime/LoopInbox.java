// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.SingleThreadEventLoop;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Passes tasks to one event loop, in order. Thread-safe.
///
/// A task from another of the node's loops is submitted at the end of that loop's pass, like a socket write. The
/// receiver therefore never acts on a half-finished pass, just as with one loop and in the simulator, and is woken once
/// per pass.
final class LoopInbox implements Executor {
    private final SingleThreadEventLoop loop;
    private final Map<SingleThreadEventLoop, EventLoopPass> passes;

    /// Creates the inbox of `loop`. `passes` must contain all of the node's loops, and must not change afterwards.
    LoopInbox(SingleThreadEventLoop loop, Map<SingleThreadEventLoop, EventLoopPass> passes) {
        this.loop = loop;
        this.passes = passes;
    }

    @Override
    public void execute(Runnable task) {
        if (!loop.inEventLoop())
            for (var sender : passes.entrySet()) {
                if (!sender.getKey().inEventLoop()) continue;
                if (sender.getKey().isShuttingDown()) deliver(task);
                else sender.getValue().write(() -> deliver(task));
                return;
            }
        loop.execute(task);
    }

    private void deliver(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // This is expected during shutdown, when the loops terminate one after another.
            if (!loop.isShuttingDown()) throw e;
        }
    }
}
