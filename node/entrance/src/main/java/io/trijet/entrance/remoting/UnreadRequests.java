// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.buffer.ByteBuf;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameHead;
import io.trijet.runtime.buffer.BufferGauge;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The requests that were still waiting to be handled when their client closed the connection.
///
/// A one-way sender may close as soon as it has written, so its requests are handled at the usual pace. The others are
/// dropped: their client may have repeated them elsewhere. Owned by the connection's loop.
final class UnreadRequests implements FairScheduler.Client {
    private final ByteBuf bytes;
    private final BufferGauge retained;
    private final NettyConnection connection;
    private final ClientChannels clients;
    private final Consumer<MemorySegment> handler;
    private final Executor loop;

    /// Takes over the remaining input of a closed connection, which must start at a frame boundary.
    UnreadRequests(
            ByteBuf unread,
            NettyConnection connection,
            ClientChannels clients,
            Consumer<MemorySegment> handler,
            Executor loop) {
        bytes = unread.readRetainedSlice(unread.readableBytes());
        this.connection = connection;
        this.clients = clients;
        this.handler = handler;
        this.loop = loop;
        clients.unfinished(bytes.capacity());
        retained = connection.memory().newGauge();
        retained.set(unread);
    }

    @Override
    public void resume() {
        while (hasFrame(bytes)) {
            if (!connection.window().isOpen()) {
                connection.window().whenOpen(() -> loop.execute(this::resume));
                return;
            }
            if (!clients.turns().mayContinue(this)) return;
            int size = Integer.BYTES + bytes.getInt(bytes.readerIndex());
            var frame = MemorySegment.ofBuffer(bytes.readSlice(size).nioBuffer());
            if (FrameHead.read(frame).filter(Frame::isOneWay).isPresent()) handler.accept(frame);
        }
        clients.unfinished(-bytes.capacity());
        retained.set(0);
        bytes.release();
    }

    /// Returns whether the bytes start with a complete frame.
    static boolean hasFrame(ByteBuf bytes) {
        if (bytes.readableBytes() < Integer.BYTES) return false;
        int length = bytes.getInt(bytes.readerIndex());
        return length > 0 && length <= bytes.readableBytes() - Integer.BYTES;
    }
}
