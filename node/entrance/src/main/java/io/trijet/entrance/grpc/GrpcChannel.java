// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.trijet.config.RemotingLimits;
import io.trijet.environment.Metric;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/// One gRPC connection with its limits in bytes and time: counts the answers that wait for the client, and closes the
/// connection if the client stops sending or reading. Owned by the connection's loop.
final class GrpcChannel extends ChannelOutboundHandlerAdapter {
    static final Attributes.Key<GrpcChannel> KEY = Attributes.Key.create("channel");

    /// Each client may have so much waiting, whatever the total is.
    private static final int FAIR_BYTES = 16 << 10;
    /// An answer up to this size is no larger than its rejection. Pings stay below it too, and are no progress.
    private static final int SMALL_BYTES = 1 << 10;
    /// For so long a client may hold memory that others need without making progress.
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Channel channel;
    private final GrpcChannels loop;
    private final RemotingLimits limits;
    private final InboundGate inbound;
    /// Receives that begin once the client has read its answers.
    private final SequencedSet<Runnable> paused = new LinkedHashSet<>();
    private long queuedBytes;
    /// Since the last look.
    private long writtenBytes;
    private long lastDrainedNanos;
    private long notedPassedBytes;
    private long lastSentNanos;

    private GrpcChannel(Channel channel, InboundGate inbound, GrpcChannels loop) {
        this.channel = channel;
        this.inbound = inbound;
        this.loop = loop;
        limits = loop.limits().connections();
        lastDrainedNanos = loop.nanos();
        lastSentNanos = lastDrainedNanos;
    }

    /// Before the connection has read a frame.
    static GrpcChannel install(Channel channel, Http2ConnectionHandler http2, GrpcChannels loop) {
        var installed = new GrpcChannel(channel, new InboundGate(http2, loop), loop);
        http2.decoder().frameListener(installed.inbound);
        channel.pipeline().addFirst(installed);
        loop.opened(installed);
        channel.closeFuture().addListener(_ -> {
            installed.inbound.closeAll();
            loop.closed(installed);
        });
        return installed;
    }

    InboundGate inbound() {
        return inbound;
    }

    GrpcChannels all() {
        return loop;
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }

    /// HTTP/2 writes data only while the socket and the client's windows have room, so this is the client's progress.
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) writtenBytes += bytes.readableBytes();
        var _ = ctx.write(message, promise);
    }

    /// Whether an answer of this size may wait for the client. No connection takes more than half of the total.
    boolean hasRoom(long bytes) {
        if (bytes <= SMALL_BYTES || queuedBytes + bytes <= FAIR_BYTES) return true;
        long share = Math.min(limits.totalOutboundBytes(), limits.outboundBytes()) / 2;
        return queuedBytes < share && !loop.isOutboundFull();
    }

    /// The answers that wait for the client grew, or shrank (negative).
    void queued(long bytes) {
        queuedBytes += bytes;
        loop.queued(bytes);
        // One for each answer that has left: all at once would fill the queue again.
        if (bytes < 0 && !mustRead() && !paused.isEmpty()) eventLoop().execute(paused.removeFirst());
    }

    /// Runs `receive` at once, or when the client has read enough of its answers.
    void whenRead(Runnable receive) {
        if (!mustRead()) {
            receive.run();
            return;
        }
        if (paused.isEmpty()) loop.meter().add(ServerMetric.CLIENT_READING_PAUSED, 1);
        paused.add(receive);
    }

    /// The call has ended.
    void forget(Runnable receive) {
        paused.remove(receive);
    }

    private boolean mustRead() {
        return queuedBytes > limits.pauseBytes() || (queuedBytes > FAIR_BYTES && loop.isOutboundFull());
    }

    void look() {
        lookAtAnswers();
        lookAtRequests();
        while (!mustRead() && !paused.isEmpty()) paused.removeFirst().run();
    }

    private void lookAtAnswers() {
        if (queuedBytes <= FAIR_BYTES || writtenBytes > SMALL_BYTES) lastDrainedNanos = loop.nanos();
        writtenBytes = 0;
        long stalledNanos = loop.nanos() - lastDrainedNanos;
        if (queuedBytes > limits.outboundBytes())
            close(ServerMetric.CLIENT_STALLED_CLOSED, queuedBytes + " bytes wait for it to read");
        else if (stalledNanos > PATIENCE_NANOS && loop.isOutboundFull())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "does not read while outbound-total is reached");
        else if (stalledNanos > limits.stalled().toNanos())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "has read nothing for " + limits.stalled());
    }

    private void lookAtRequests() {
        long incompleteNanos = inbound.incompleteNanos();
        if (inbound.passedBytes() != notedPassedBytes) lastSentNanos = loop.nanos();
        notedPassedBytes = inbound.passedBytes();
        long silentNanos = Math.min(incompleteNanos, loop.nanos() - lastSentNanos);
        if (incompleteNanos > limits.frameDeadline().toNanos())
            close(ServerMetric.CLIENT_FRAMES_SLOW, "a request did not complete within " + limits.frameDeadline());
        else if (silentNanos > PATIENCE_NANOS && loop.hasWaitingRequests())
            close(ServerMetric.CLIENT_INBOUND_FULL, "does not complete a request while others wait for its memory");
    }

    /// Past the HTTP/2 handler, which would wait for the calls in progress.
    private void close(Metric metric, String why) {
        if (!channel.isOpen()) return;
        loop.meter().add(metric, 1);
        loop.refusals().refused("client connection closed", channel.remoteAddress(), why);
        var _ = channel.pipeline().context(this).close();
    }
}
