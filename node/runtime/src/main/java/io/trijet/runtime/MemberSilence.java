// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import io.trijet.environment.Network;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keep-alive of member connections, which detects a silent member independently of the platform's TCP: each
/// end sends an empty message on a separate channel several times within the allowed silence.
///
/// The first such message shows that the other end supports keep-alives. An older version sends none and ignores those
/// it receives, so its silence means nothing. Owned by the connection's loop.
final class MemberSilence {
    private static final int KEEP_ALIVES = 4;

    private final Duration limit;
    private final Runnable sendKeepAlive;
    private final Runnable whenSilent;
    private boolean isExpected;
    private boolean hasReceived;
    private int silentKeepAlives;
    private @Nullable Future<?> keepAlives;

    MemberSilence(Duration limit, Runnable sendKeepAlive, Runnable whenSilent) {
        this.limit = limit;
        this.sendKeepAlive = sendKeepAlive;
        this.whenSilent = whenSilent;
    }

    static byte[] channel() {
        return Network.KEEP_ALIVE.getBytes(StandardCharsets.UTF_8);
    }

    void begin(ChannelHandlerContext context) {
        sendKeepAlive.run();
        long nanos = limit.toNanos() / KEEP_ALIVES;
        // Use a fixed delay, not a fixed rate: after a process pause only one late check runs before pending
        // input is read.
        keepAlives = context.executor().scheduleWithFixedDelay(this::keepAlive, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /// Called whenever bytes are received from the peer.
    void onBytesReceived() {
        hasReceived = true;
    }

    /// Called when a keep-alive is received, which shows that the peer supports them. Enables the timeout.
    void expect() {
        isExpected = true;
    }

    private void keepAlive() {
        if (!isExpected) return;
        silentKeepAlives = hasReceived ? 0 : silentKeepAlives + 1;
        hasReceived = false;
        if (silentKeepAlives < KEEP_ALIVES) sendKeepAlive.run();
        else whenSilent.run();
    }

    void end() {
        if (keepAlives != null) keepAlives.cancel(false);
    }
}
