// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.trijet.runtime.SocketWriter;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Makes a connection end with an error, for a client that overlooks a normal close (`CloseDetection.ERRORS_ONLY`).
/// Stateless; must be called on the connection's loop.
///
/// A running node sends a last frame that the client cannot decode. Unlike a reset, that frame passes every load
/// balancer, and follows the last responses instead of discarding them. Until it has left, the socket is set to be
/// reset, which the kernel also does when the process dies.
final class NoticeableClose {
    /// A header whose code is not a number. The client quotes it in its log.
    private static final String HEADER = "{\"code\":\"the broker closes this connection on purpose\"}";

    private static final MemorySegment LAST_FRAME = frameOf(HEADER.getBytes(StandardCharsets.US_ASCII));
    private static final int NORMAL_CLOSE = -1;

    private NoticeableClose() {}

    private static MemorySegment frameOf(byte[] jsonHeader) {
        return MemorySegment.ofArray(ByteBuffer.allocate(2 * Integer.BYTES + jsonHeader.length)
                .putInt(Integer.BYTES + jsonHeader.length)
                .putInt(jsonHeader.length)
                .put(jsonHeader)
                .array());
    }

    /// Makes any close of the socket a reset.
    static void arm(Channel channel) {
        if (channel.isActive()) channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }

    /// Writes the queued responses and the last frame. If the socket accepts them all, a normal close may follow.
    static void announce(Channel channel, SocketWriter outbox) {
        outbox.add(LAST_FRAME);
        outbox.writeAll();
        if (outbox.queuedBytes() == 0 && channel.isActive())
            channel.config().setOption(ChannelOption.SO_LINGER, NORMAL_CLOSE);
    }
}
