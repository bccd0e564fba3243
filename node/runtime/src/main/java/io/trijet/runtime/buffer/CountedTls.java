// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/// The TLS handler of a client connection, which counts its state and its incomplete record in the connection's memory.
public final class CountedTls extends SslHandler {
    /// The estimated heap size of the JDK's `SSLEngine` with its session and ciphers.
    private static final int SESSION_BYTES = 5 << 10;
    /// The maximum size of a handshake message that the JDK buffers.
    private static final int HANDSHAKE_BYTES = 32 << 10;

    private final ConnectionMemory memory;
    private final BufferGauge unread;

    private CountedTls(SSLEngine engine, Executor handshakes, ConnectionMemory memory) {
        super(engine, handshakes);
        this.memory = memory;
        unread = memory.newGauge();
        if (memory.admitObjects(SESSION_BYTES + HANDSHAKE_BYTES))
            handshakeFuture().addListener(_ -> memory.releaseObjects(HANDSHAKE_BYTES));
    }

    /// Creates a counting handler for a client connection, or a plain `SslHandler` for a connection between
    /// members.
    public static SslHandler of(SslContext context, Channel channel, Executor handshakes) {
        var steps = new HandshakeSteps(channel, handshakes);
        if (!channel.hasAttr(ConnectionMemory.KEY)) return context.newHandler(channel.alloc(), steps);
        return new CountedTls(context.newEngine(channel.alloc()), steps, ConnectionMemory.of(channel));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        if (memory.isClosing()) {
            ReferenceCountUtil.release(message);
            return;
        }
        super.channelRead(ctx, message);
        unread.set(internalBuffer());
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext ctx) throws Exception {
        unread.set(0);
        super.handlerRemoved0(ctx);
    }
}
