// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.runtime.HandshakeSide.Step;
import io.trijet.runtime.MemberFrame.BadFrameException;
import io.trijet.runtime.MemberFrame.Checksums;
import io.trijet.runtime.MemberFrame.Received;
import io.trijet.runtime.buffer.BufferGauge;
import io.trijet.runtime.buffer.BufferPool;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One TCP connection between two members: first the handshake, then frames in both directions.
///
/// Owned by the network's loop. Until the handshake completes it accepts only short messages, for a short time, and
/// delivers nothing. Any error closes it; the side that dialled then reconnects.
final class MemberConnection extends ByteToMessageDecoder {
    /// The callbacks through which a connection notifies the network, all called on the network's loop.
    interface Owner {
        void established(MemberConnection connection, NodeId peer);

        void received(MemberConnection connection, NodeId peer, Received message);

        /// Called once when the connection has closed. `peer` is null if the peer never authenticated.
        void closed(MemberConnection connection, @Nullable NodeId peer);

        /// Called before the connection is closed because of invalid data or a failed handshake.
        /// `isAuthenticated` is true if the peer had authenticated.
        void rejected(MemberConnection connection, boolean isAuthenticated, String why);

        /// Called before the connection is closed because nothing was received within the timeout.
        void silent(MemberConnection connection);
    }

    /// The factor by which the keep-alive timeout is extended when epoll is used. In that case TCP timeouts already
    /// detect dead machines, so a member that is connected but silent is usually just starved of CPU. The extended
    /// timeout is longer than the election timeout.
    private static final int STARVATION_FACTOR = 3;

    private static final int MIN_READ_BYTES = 1 << 11;
    /// The maximum size of one socket read. A whole append usually fits, which avoids copying to reassemble it.
    private static final int MAX_READ_BYTES = 1 << 19;

    private static final int READS_PER_PASS = 8;

    private final HandshakeSide side;
    private final MemberLimits limits;
    private final Owner owner;
    private final EventLoops loops;
    private final MemberSilence silence;
    private final MemberMemory memory;
    private final BufferGauge unread;
    /// The channel's context. Like `outbox` and `deadline`, it is null until the channel is active; `streams` is
    /// null until the handshake completes.
    private @Nullable ChannelHandlerContext context;
    private @Nullable SocketWriter outbox;
    private @Nullable Future<?> deadline;
    private @Nullable Streams streams;

    /// The authenticated peer and the checksum state of both directions.
    private record Streams(NodeId peer, Checksums sending, Checksums receiving) {}

    MemberConnection(HandshakeSide side, MemberLimits limits, MemberMemory memory, EventLoops loops, Owner owner) {
        this.memory = memory;
        this.unread = new BufferGauge(memory::addBuffers);
        this.side = side;
        this.limits = limits;
        this.loops = loops;
        this.owner = owner;
        this.silence = new MemberSilence(
                loops.isEpoll() ? limits.silence().multipliedBy(STARVATION_FACTOR) : limits.silence(),
                () -> send(MemberSilence.channel(), MemorySegment.NULL, MemorySegment.NULL),
                this::endSilent);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel()
                .config()
                .setAllocator(BufferPool.ALLOCATOR)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES)
                                .maxMessagesPerRead(READS_PER_PASS));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        outbox = loops.outbox(ctx.channel());
        outbox.countIn(bytes -> {
            memory.addBuffers(bytes);
            return true;
        });
        long millis = limits.handshakeDeadline().toMillis();
        deadline = ctx.executor()
                .schedule(() -> reject("no handshake within " + millis + " ms"), millis, TimeUnit.MILLISECONDS);
        if (side instanceof HandshakeSide.Dialler dialler) sendHandshake(ctx, dialler.hello());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        silence.onBytesReceived();
        super.channelRead(ctx, message);
        unread.set(internalBuffer());
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < MemberFrame.LENGTH_BYTES) return;
        int length = in.getInt(in.readerIndex());
        int limit = streams == null ? limits.handshakeBytes() : limits.frameBytes();
        if (length <= 0 || length > limit) {
            in.skipBytes(in.readableBytes());
            reject("sent a frame of length " + length + ", must be from 1 to " + limit);
        } else if (in.readableBytes() - MemberFrame.LENGTH_BYTES >= length) {
            var frame = in.skipBytes(MemberFrame.LENGTH_BYTES).readSlice(length);
            if (ctx.channel().isActive()) handle(ctx, frame);
        } else if (streams != null) {
            // The length from an authenticated member is trusted, so grow the buffer once, not with each
            // read.
            in.ensureWritable(MemberFrame.LENGTH_BYTES + length - in.readableBytes());
        }
    }

    private void handle(ChannelHandlerContext ctx, ByteBuf frame) {
        var known = streams;
        if (known == null) {
            var message = new byte[frame.readableBytes()];
            frame.readBytes(message);
            continueHandshake(ctx, message);
            return;
        }
        try {
            var message = MemberFrame.read(frame, known.receiving());
            if (message.channel().equals(Network.KEEP_ALIVE)) silence.expect();
            else owner.received(this, known.peer(), message);
        } catch (BadFrameException e) {
            reject("sent an invalid frame: " + e.getMessage());
        }
    }

    private void continueHandshake(ChannelHandlerContext ctx, byte[] message) {
        switch (side.step(message)) {
            case Step.Answer(var bytes) -> sendHandshake(ctx, bytes);
            case Step.Rejected(var why) -> reject(why);
            case Step.Established established -> {
                established.last().ifPresent(last -> sendHandshake(ctx, last));
                if (deadline != null) deadline.cancel(false);
                streams = new Streams(
                        established.peer(),
                        new Checksums(established.sendSeed()),
                        new Checksums(established.receiveSeed()));
                owner.established(this, established.peer());
                silence.begin(ctx);
            }
        }
    }

    private static void sendHandshake(ChannelHandlerContext ctx, byte[] message) {
        var buffer = ctx.alloc().ioBuffer(MemberFrame.LENGTH_BYTES + message.length);
        var _ = ctx.writeAndFlush(buffer.writeInt(message.length).writeBytes(message));
    }

    /// Queues a message to be sent at the end of the current event loop iteration. Returns false if the message was
    /// dropped.
    boolean send(byte[] channel, MemorySegment head, MemorySegment body) {
        var known = streams;
        var box = outbox;
        if (known == null || box == null || box.isClosed()) return false;
        long size = MemberFrame.size(channel, head.byteSize() + body.byteSize());
        boolean fits = size <= limits.frameBytes() && box.queuedBytes() + size <= limits.outboundBytes();
        if (!fits || !memory.mayQueue(size, box.queuedBytes())) return false;
        MemberFrame.write(box.reserve((int) size), known.sending(), channel, head, body);
        return true;
    }

    long queuedBytes() {
        var box = outbox;
        return box == null ? 0 : box.queuedBytes();
    }

    /// Returns whether one end is a non-member that requests to join.
    boolean isJoin() {
        return side.isJoin();
    }

    Object remote() {
        return context == null ? "unknown" : context.channel().remoteAddress();
    }

    /// Flushes the queued messages and closes the connection.
    void end() {
        var box = outbox;
        if (box != null && !box.isClosed()) box.writeAll();
        close();
    }

    void close() {
        var opened = context;
        if (opened == null) return;
        var _ = opened.close();
    }

    private void endSilent() {
        owner.silent(this);
        close();
    }

    private void reject(String why) {
        owner.rejected(this, streams != null, why);
        close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        unread.set(0);
        if (deadline != null) deadline.cancel(false);
        silence.end();
        owner.closed(this, streams == null ? null : streams.peer());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // A killed process shows up as a reset; `closed` reports that.
        if (!(cause instanceof IOException)) owner.rejected(this, streams != null, cause.toString());
        var _ = ctx.close();
    }
}
