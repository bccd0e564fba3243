// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Passes the slow steps of one connection's TLS handshake to a shared executor, and cancels the waiting step when the
/// connection closes. Owned by the connection's loop.
///
/// A closed connection no longer counts in any limit. If its step stayed, clients that time out and reconnect would
/// lengthen the executor's queue without bound.
final class HandshakeSteps implements Executor {
    private final Channel channel;
    private final Executor shared;
    private @Nullable Future<?> latest;

    HandshakeSteps(Channel channel, Executor shared) {
        this.channel = channel;
        this.shared = shared;
        channel.closeFuture().addListener(_ -> cancel());
    }

    @Override
    public void execute(Runnable step) {
        if (!channel.isOpen()) return;
        // A cancelled task no longer refers to the step. Netty's steps handle their own exceptions.
        var task = new FutureTask<>(step, true);
        latest = task;
        shared.execute(task);
    }

    private void cancel() {
        if (latest != null) latest.cancel(false);
    }
}
