// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.trijet.config.RemotingLimits;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.protocol.CloseDetection;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.FrameHead;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.runtime.SocketWriter;
import io.trijet.runtime.buffer.BufferGauge;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Netty handler of one client connection: splits its stream into frames and passes them on.
///
/// Owned by the connection's loop. Allocates nothing for a declared length: an incomplete frame holds only the received
/// bytes. An invalid frame is rejected individually if its header can be read; any other error closes the connection.
/// Both are counted, and logged at most once per second.
final class ClientChannel extends ByteToMessageDecoder implements FairScheduler.Client {
    private static final int LENGTH_BYTES = 4;

    private final RemotingLimits limits;
    private final FrameHandler handler;
    private final ClientChannels clients;
    private final NettyConnection connection;
    private final SocketWriter outbox;
    private final BufferGauge unread;
    private final Meter meter;
    private final RejectionLog rejections;
    private final FrameRejections frameRejections;
    private final ClientTimeouts timeouts;
    /// The handler's context; null until the channel is active.
    private @Nullable ChannelHandlerContext context;
    private boolean receivedAny;
    private boolean closing;
    /// Whether the connection was closed for too many unread responses. Further responses are dropped.
    private boolean isOverflowed;
    /// Bytes of a rejected frame that have not arrived yet.
    private long rejectedBytes;
    private long unfinishedBytes;
    private boolean paused;
    /// Whether reading is paused because too many responses are queued across all clients, including some for this
    /// one.
    private boolean isCrowded;
    /// Whether requests are waiting for the next event loop iteration, or for the connection to drop below its
    /// limit on requests in flight.
    private boolean isQueued;

    /// Whether the frame being received has already passed the check against the connection's limit on requests in
    /// flight.
    private boolean isInWindow;
    private long notedQueuedBytes;

    ClientChannel(
            RemotingLimits limits,
            FrameHandler handler,
            ClientChannels clients,
            NettyConnection connection,
            SocketWriter outbox,
            Counts counts) {
        this.limits = limits;
        this.handler = handler;
        this.clients = clients;
        this.connection = connection;
        this.outbox = outbox;
        this.unread = connection.memory().newGauge();
        this.meter = counts.meter();
        this.rejections = counts.refusals();
        this.frameRejections = new FrameRejections(meter, rejections);
        this.timeouts = new ClientTimeouts(limits, clients.now());
    }

    /// The metrics and logs for this connection's events.
    record Counts(Meter meter, RejectionLog refusals) {}

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        context = ctx;
        clients.opened(this);
        connection.limitWith(this::hasRoom);
        connection.spareWithin(limits.outboundBytes());
        super.channelActive(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        timeouts.onRead(clients.now());
        int received = message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        meter.add(ServerMetric.CLIENT_BYTES_RECEIVED, received);
        super.channelRead(ctx, message);
        noteUnfinished(internalBuffer().readableBytes());
        unread.set(internalBuffer());
        if (!internalBuffer().isReadable()) connection.backlog().drained();
        else if (received > 0 && connection.memory().isClosing()) dropInput();
        else if (received > 0 && !isQueued && !closing) readInTurns();
    }

    /// Discards the buffered input of a connection that is about to be closed for lack of memory. This cannot wait
    /// for the close: if many clients disconnect at once, Netty first reads all their remaining data, even from
    /// paused sockets.
    private void dropInput() {
        closing = true;
        readAgain();
    }

    /// Pauses reading a partial frame once this client has used up its time slice. Otherwise reading from thousands
    /// of sockets could make one event loop iteration last seconds.
    private void readInTurns() {
        isQueued = !clients.turns().mayContinue(this);
        if (isQueued) connection.reading(false);
    }

    /// Suppresses the extra read that Netty's decoder issues whenever it has emitted no message. This handler never
    /// emits one, so without this override reading could not be paused.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        discardSomeReadBytes();
        ctx.fireChannelReadComplete();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (closing || connection.isLeaving()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (rejectedBytes > 0) {
            skipRejected(in);
            return;
        }
        if (in.readableBytes() < LENGTH_BYTES || isBackpressured()) return;
        int length = in.getInt(in.readerIndex());
        if (BadFrameLength.isGarbage(length, !receivedAny, limits.frameBytes())) {
            rejectLength(length);
        } else if (length > limits.frameBytes() - LENGTH_BYTES) {
            rejectTooLong(in, length);
        } else if (fitsWindow() && in.readableBytes() - LENGTH_BYTES >= length && isItsTurn()) {
            isInWindow = false;
            var frame = firstOf(in, LENGTH_BYTES + length);
            if (!receivedAny)
                FrameHead.read(frame).ifPresent(first -> connection.endFor(CloseDetection.of(first.replyFormat())));
            receivedAny = true;
            in.skipBytes(LENGTH_BYTES + length);
            dispatch(frame);
        }
    }

    private boolean isItsTurn() {
        if (!clients.turns().mayContinue(this)) queue();
        return !isQueued;
    }

    /// Returns whether the connection's limit on requests in flight allows the next frame, and pauses reading if
    /// not. Checked at the start of a frame, so that the rest of a large one stays in the socket.
    private boolean fitsWindow() {
        if (isQueued) return false;
        if (!isInWindow) isInWindow = connection.window().isOpen();
        if (isInWindow) return true;
        queue();
        meter.add(ServerMetric.CLIENT_READING_PAUSED, 1);
        connection.window().whenOpen(() -> outbox.onLoop(this::resume));
        return false;
    }

    private void queue() {
        isQueued = true;
        connection.reading(false);
        connection.backlog().paused(clients.now());
    }

    @Override
    public void resume() {
        isQueued = false;
        if (closing || connection.isLeaving()) return;
        timeouts.onResumed(clients.now());
        readAgain();
        connection.reading(connection.isLeaving() || (!isCrowded && !isQueued));
    }

    /// Returns whether the client has too many unread responses for more of its requests to be handled. Request
    /// handling is resumed by `channelWritabilityChanged` or the periodic check.
    private boolean isBackpressured() {
        long queued = noteQueued();
        boolean wasCrowded = isCrowded;
        isCrowded = limits.mustPause(queued, connection.memory().isShort() ? Long.MAX_VALUE : clients.queuedBytes());
        if (isCrowded && !wasCrowded) meter.add(ServerMetric.CLIENT_READING_PAUSED, 1);
        if (isCrowded != wasCrowded) connection.reading(!isCrowded && !isQueued);
        return isCrowded || queued > limits.pauseBytes();
    }

    /// Returns whether a response may be queued, and closes the connection if its queued responses exceed the
    /// memory limit. Pausing reads does not bound that memory, because pops and forwarded requests that were
    /// already read produce their responses later.
    private boolean hasRoom(long bytes) {
        if (copiedBytes() > limits.outboundBytes()) overflow();
        else if (!isOverflowed) clients.copying(bytes, limits.maxCopiedBytes());
        return !isOverflowed;
    }

    /// Returns the memory held by the responses queued for this client.
    long copiedBytes() {
        return isOverflowed ? 0 : outbox.copiedBytes();
    }

    void overflow() {
        reject(ServerMetric.CLIENT_STALLED_CLOSED, outbox.queuedBytes() + " bytes of responses are unread");
        isOverflowed = true;
    }

    /// Returns the bytes queued for this client, and updates the event loop's total.
    private long noteQueued() {
        long queued = outbox.queuedBytes();
        clients.queued(queued - notedQueuedBytes);
        notedQueuedBytes = queued;
        return queued;
    }

    private void dispatch(MemorySegment bytes) {
        meter.add(ServerMetric.CLIENT_FRAMES, 1);
        try {
            handler.received(bytes, connection);
        } catch (MalformedFrameException e) {
            var why = String.valueOf(e.getMessage());
            if (!frameRejections.reject(bytes, why, connection))
                reject(ServerMetric.CLIENT_FRAMES_MALFORMED, "malformed frame: " + why);
        }
    }

    /// Rejects an oversized frame: waits for its header, responds with an error, and discards the rest without
    /// buffering it.
    private void rejectTooLong(ByteBuf in, int length) {
        if (in.readableBytes() < FrameCodec.PREFIX_BYTES) return;
        int headBytes = FrameHead.bytes(firstOf(in, FrameCodec.PREFIX_BYTES));
        boolean isBounded = headBytes <= limits.frameBytes();
        if (isBounded && in.readableBytes() < headBytes) return;
        var why = "a frame of " + length + " bytes exceeds the maximum of " + (limits.frameBytes() - LENGTH_BYTES);
        if (isBounded && frameRejections.reject(firstOf(in, headBytes), why, connection)) {
            receivedAny = true;
            rejectedBytes = (long) LENGTH_BYTES + length;
            skipRejected(in);
        } else {
            rejectLength(length);
        }
    }

    /// Returns a view of the next unread bytes. It keeps its bounds when Netty moves those of its internal buffer.
    private static MemorySegment firstOf(ByteBuf in, int bytes) {
        return MemorySegment.ofBuffer(in.internalNioBuffer(in.readerIndex(), bytes));
    }

    private void skipRejected(ByteBuf in) {
        int skipped = (int) Math.min(rejectedBytes, in.readableBytes());
        in.skipBytes(skipped);
        rejectedBytes -= skipped;
    }

    private void rejectLength(int length) {
        var bad = BadFrameLength.of(length, !receivedAny, limits.frameBytes());
        reject(bad.metric(), bad.why());
    }

    private void noteUnfinished(long bytes) {
        long grown = bytes - unfinishedBytes;
        unfinishedBytes = bytes;
        clients.unfinished(grown);
        timeouts.onUnfinished(bytes, grown < 0);
        if (grown > 0) clients.rejectHeaviest(limits.unfinishedBytes());
    }

    /// Returns the number of bytes received but not yet processed.
    long unfinishedBytes() {
        return unfinishedBytes;
    }

    /// Closes the connection because incomplete frames exceed their total limit and this client holds the most.
    void rejectAsHeaviest() {
        reject(
                ServerMetric.CLIENT_INBOUND_FULL,
                "incomplete frames of all clients hold " + clients.unfinishedBytes() + " bytes, the limit is "
                        + limits.unfinishedBytes() + ", and this client holds the most: " + unfinishedBytes);
        // The memory is freed with the connection; other clients must not be closed for it until then.
        clients.unfinished(-unfinishedBytes);
        unfinishedBytes = 0;
    }

    boolean isClosing() {
        return closing;
    }

    /// Closes the connection if it has been idle, slow or not reading for too long.
    void checkTimeouts(long now) {
        if (connection.isLeaving()) return;
        long queued = noteQueued();
        if (isCrowded && !isBackpressured()) readAgain();
        timeouts.check(now, queued, outbox.sentBytes(), !paused && !isCrowded && !isQueued)
                .ifPresent(expiry -> reject(expiry.metric(), expiry.why()));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
        boolean writable = ctx.channel().isWritable();
        paused = !writable;
        ctx.channel().config().setAutoRead(writable && !isCrowded && !isQueued);
        if (paused) {
            meter.add(ServerMetric.CLIENT_READING_PAUSED, 1);
        } else {
            timeouts.onResumed(clients.now());
            // Processes bytes that were received before the pause.
            ctx.executor().execute(this::readAgain);
        }
    }

    /// Processes bytes that were received but not yet handled. Must run on the loop, and not during decoding. Calls
    /// this handler directly, because earlier handlers would not pass on an empty read.
    private void readAgain() {
        var known = context;
        if (known == null || known.isRemoved()) return;
        try {
            channelRead(known, Unpooled.EMPTY_BUFFER);
        } catch (Exception e) {
            exceptionCaught(known, e);
        }
    }

    private void reject(Metric metric, String why) {
        if (closing) return;
        closing = true;
        meter.add(metric, 1);
        rejections.rejected("client connection closed", connection.remote(), why);
        connection.closeNow();
    }

    /// Closes the connection without a log line, because the node currently rejects all clients.
    void shutOut() {
        if (closing) return;
        closing = true;
        meter.add(ServerMetric.CLIENTS_SHUT_OUT, 1);
        connection.closeGracefully();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        boolean hasRoom = clients.unfinishedBytes() <= limits.unfinishedBytes() / 2
                && !connection.memory().isShort();
        if (!closing && !connection.isLeaving() && UnreadRequests.hasFrame(internalBuffer())) {
            if (hasRoom)
                new UnreadRequests(internalBuffer(), connection, clients, this::dispatch, outbox::onLoop).resume();
            else
                reject(
                        ServerMetric.CLIENT_INBOUND_FULL,
                        "it left unread requests, and there is no memory to keep them");
        }
        closing = true;
        super.channelInactive(ctx);
        unread.set(0);
        clients.queued(-notedQueuedBytes);
        notedQueuedBytes = 0;
        clients.unfinished(-unfinishedBytes);
        unfinishedBytes = 0;
        clients.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            var _ = ctx.close();
        } else if (cause.getCause() instanceof SSLException failure) {
            reject(ServerMetric.CLIENT_TLS_FAILED, "TLS handshake failed: " + failure.getMessage());
        } else {
            reject(ServerMetric.CLIENT_FRAMES_MALFORMED, "failed: " + cause);
        }
    }
}
