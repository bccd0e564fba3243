// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.SingleThreadEventLoop;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Passes tasks to one event loop, in order. Any thread.
///
/// A task from another of the node's loops leaves at the end of that loop's pass, as bytes for a socket do. So no
/// receiver acts on a pass that is half done, just as with one loop and in the simulator, and it is woken once per
/// pass.
final class LoopInbox implements Executor {
    private final SingleThreadEventLoop loop;
    private final Map<SingleThreadEventLoop, EventLoopPass> passes;

    /// `passes` has all loops of the node, and no longer changes.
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
            // When the node stops, its loops end one after the other.
            if (!loop.isShuttingDown()) throw e;
        }
    }
}
