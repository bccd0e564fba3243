// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.runtime.buffer.ConnectionMemory;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Applies the `FairScheduler` to a connection of another protocol, such as gRPC, by passing its input on in chunks.
///
/// Otherwise each flooding connection could fill a pass of the loop with a megabyte of small calls, and delay the
/// heartbeats. Owned by the connection's loop.
final class FairReader extends ChannelDuplexHandler implements FairScheduler.Client {
    static final int PIECE_BYTES = 16 << 10;

    private final FairScheduler turns;
    private final ConnectionMemory memory;
    private final SendBacklog backlog;
    private final LongSupplier nanos;

    /// The input not yet passed on; non-empty exactly while the connection waits for its turn.
    private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>(1);

    private @Nullable ChannelHandlerContext context;

    /// Whether this handler, rather than a later one, turned auto-read off.
    private boolean hasPaused;

    FairReader(FairScheduler turns, ConnectionMemory memory, SendBacklog backlog, LongSupplier nanos) {
        this.backlog = backlog;
        this.nanos = nanos;
        this.memory = memory;
        this.turns = turns;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        context = ctx;
        var bytes = (ByteBuf) message;
        unread.add(bytes);
        if (!memory.addBuffers(bytes.capacity())) drop();
        if (unread.size() == 1) pass(ctx);
        if (unread.isEmpty() || !ctx.channel().config().isAutoRead()) return;
        hasPaused = true;
        ctx.channel().config().setAutoRead(false);
    }

    private void pass(ChannelHandlerContext ctx) {
        while (!unread.isEmpty() && turns.mayContinue(this)) {
            var first = unread.getFirst();
            ctx.fireChannelRead(first.readableBytes() > PIECE_BYTES ? first.readRetainedSlice(PIECE_BYTES) : take());
        }
        if (!unread.isEmpty()) backlog.paused(nanos.getAsLong());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (unread.isEmpty()) backlog.drained();
        ctx.fireChannelReadComplete();
    }

    @Override
    public void resume() {
        var ctx = Objects.requireNonNull(context);
        if (!ctx.channel().isActive()) return;
        pass(ctx);
        ctx.fireChannelReadComplete();
        if (!unread.isEmpty()) return;
        if (hasPaused) ctx.channel().config().setAutoRead(true);
        if (ctx.channel().config().isAutoRead()) ctx.read();
        hasPaused = false;
    }

    /// Suppresses reads while input is queued, because decoders request more bytes whenever auto-read is off.
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (unread.isEmpty()) ctx.read();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        drop();
    }

    private void drop() {
        while (!unread.isEmpty()) take().release();
    }

    private ByteBuf take() {
        var bytes = unread.remove();
        memory.addBuffers(-bytes.capacity());
        return bytes;
    }
}
