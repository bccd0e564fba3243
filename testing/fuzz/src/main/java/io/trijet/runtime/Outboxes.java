// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.Channel;
import io.netty.channel.DefaultEventLoop;

/// Creates socket writers for channels without an event loop.
public final class Outboxes {
    private static final EventLoopPass NEVER_ENDS =
            new EventLoopPass(new DefaultEventLoop(), new SystemClock(), new LongestTask());

    private Outboxes() {}

    /// Returns a writer for the channel. Callers must not write to it.
    public static SocketWriter of(Channel channel) {
        return new SocketWriter(channel, NEVER_ENDS, channel.eventLoop());
    }
}
