// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.trijet.runtime.buffer.BufferGauge;
import io.trijet.runtime.buffer.ConnectionMemory;
import io.trijet.session.call.GrpcClientConnection;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP/2 connection of one gRPC client. Creates a `GrpcCall` for each stream. Owned by the connection's loop.
///
/// Netty does the framing, header compression and flow control. The writes of one loop iteration are flushed together.
final class GrpcConnection extends Http2ConnectionHandler {
    /// The initial flow-control window of a stream. It is HTTP/2's default, which applies before settings are
    /// exchanged.
    static final int WINDOW_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);

    /// The flow-control window of the whole connection. It costs no memory, because each stream has its own window.
    private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    private static final long LEAVING_PING = 1;

    private final GrpcConnections loop;
    private final GrpcClientConnection client;
    private final Http2Connection.PropertyKey callKey;
    private final SequencedSet<GrpcCall> calls = new LinkedHashSet<>();
    private final ConnectionLimits limits;
    private final SmallResponses smallResponses = new SmallResponses(this);
    private final Runnable flush = this::flushNow;
    private final BufferGauge unread = new BufferGauge(bytes -> memory().addBuffers(bytes));
    private @Nullable ChannelHandlerContext context;
    private boolean isFlushDue;

    private GrpcConnection(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            GrpcConnections loop,
            GrpcClientConnection client) {
        super(decoder, encoder, settings);
        this.loop = loop;
        this.client = client;
        callKey = connection().newKey();
        limits = new ConnectionLimits(this, loop);
        decoder.frameListener(new Frames());
        connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                GrpcCall call = stream.removeProperty(callKey);
                if (call == null) return;
                calls.remove(call);
                loop.calls(-1);
                call.closed();
            }
        });
    }

    static GrpcConnection of(GrpcConnections loop, GrpcClientConnection client) {
        return new Builder(loop, client).build();
    }

    private static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Builder> {
        private final GrpcConnections loop;
        private final GrpcClientConnection client;

        /// Configures HTTP/2. Concurrent streams are not limited, because clients silently queue calls at the
        /// limit, and sends would wait behind long polls. Stream resets are not limited either, because during
        /// a failover a client resets every call that times out.
        Builder(GrpcConnections loop, GrpcClientConnection client) {
            this.loop = loop;
            this.client = client;
            var http2 = new DefaultHttp2Connection(true);
            http2.remote()
                    .flowController(
                            new DefaultHttp2RemoteFlowController(http2, new UniformStreamByteDistributor(http2)));
            http2.local()
                    .flowController(new DefaultHttp2LocalFlowController(
                            http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
            connection(http2);
            initialSettings(Http2Settings.defaultSettings().maxConcurrentStreams(Integer.MAX_VALUE));
            decoderEnforceMaxRstFramesPerWindow(0, 0);
            encoderEnforceMaxRstFramesPerWindow(0, 0);
            validateHeaders(false);
            // Keep error texts out of our header table: the client chooses its size, and they could fill
            // any size.
            headerSensitivityDetector((name, _) -> GrpcHeaders.isErrorText(name));
            gracefulShutdownTimeoutMillis(-1);
        }

        @Override
        protected GrpcConnection build() {
            return super.build();
        }

        @Override
        protected GrpcConnection build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new GrpcConnection(decoder, encoder, settings, loop, client);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        context = ctx;
        super.handlerAdded(ctx);
        ctx.pipeline().addFirst(limits).addBefore(ctx.name(), null, smallResponses);
        widen(connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        loop.opened(this);
        ctx.channel().closeFuture().addListener(_ -> {
            client.closed();
            loop.closed(this);
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        super.channelRead(ctx, message);
        unread.set(internalBuffer());
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) throws Exception {
        unread.set(0);
        super.handlerRemoved0(ctx);
    }

    /// Closes the connection after an error outside HTTP/2. Connection resets and failed TLS handshakes are
    /// routine, so they are logged only at debug level.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) super.exceptionCaught(ctx, cause);
        else {
            LOG.debug("gRPC connection failed remote={} reason=\"{}\"", client.remote(), cause.toString());
            closeNow();
        }
    }

    /// Ignores errors about closed streams. Netty would write and flush a reset for each such frame; under overload
    /// there are tens of thousands, and the client needs none.
    @Override
    public void onError(ChannelHandlerContext ctx, boolean isOutbound, Throwable cause) {
        if (ctx.channel().isActive() && !isAboutClosedStream(cause)) super.onError(ctx, isOutbound, cause);
    }

    private boolean isAboutClosedStream(Throwable cause) {
        if (!(cause instanceof Http2Exception.StreamException failure) || failure.error() != Http2Error.STREAM_CLOSED)
            return false;
        var stream = connection().stream(failure.streamId());
        return stream == null || stream.state() == Http2Stream.State.CLOSED;
    }

    ChannelHandlerContext context() {
        return Objects.requireNonNull(context, "not in a pipeline yet");
    }

    GrpcClientConnection client() {
        return client;
    }

    GrpcConnections loop() {
        return loop;
    }

    ConnectionMemory memory() {
        return ConnectionMemory.of(context().channel());
    }

    ConnectionLimits limits() {
        return limits;
    }

    SmallResponses smallResponses() {
        return smallResponses;
    }

    /// Returns the calls in flight, oldest first.
    SequencedSet<GrpcCall> calls() {
        return calls;
    }

    /// Schedules a flush for the end of this event loop iteration.
    void flushSoon() {
        if (isFlushDue) return;
        isFlushDue = true;
        ((SingleThreadEventLoop) context().channel().eventLoop()).executeAfterEventLoopIteration(flush);
    }

    private void flushNow() {
        isFlushDue = false;
        flush(context());
        limits.flushed();
    }

    /// Enlarges the stream's flow-control window, so that the client can send `bytes` bytes without waiting for
    /// window updates.
    void widen(Http2Stream stream, long bytes) {
        var windows = decoder().flowController();
        try {
            int missing = (int) (WINDOW_BYTES + bytes - windows.initialWindowSize(stream));
            if (missing > 0) windows.incrementWindowSize(stream, missing);
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
        flushSoon();
    }

    /// Returns flow-control credit for buffered bytes that have now been processed, so the client may send more.
    void consumed(Http2Stream stream, int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) flushSoon();
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
    }

    void ping(long data) {
        var _ = encoder().writePing(context(), false, data, context().newPromise());
        flushSoon();
    }

    /// Shuts down gracefully: sends GOAWAY, and closes the connection once its calls have ended. Calls still in
    /// transit are served too; the acknowledgement of a ping shows that the last one has arrived.
    void closeGracefully() {
        if (connection().goAwaySent()) return;
        client.markSentAway();
        goAway(Integer.MAX_VALUE);
        ping(LEAVING_PING);
    }

    private void goAway(int lastStreamId) {
        var _ = goAway(
                context(),
                lastStreamId,
                Http2Error.NO_ERROR.code(),
                Unpooled.EMPTY_BUFFER,
                context().newPromise());
    }

    /// Closes the socket immediately. Bypasses this handler and TLS, which would wait for calls in flight and for
    /// the client to read.
    void closeNow() {
        var _ = context().pipeline().firstContext().close();
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) {
            limits.onHandshake();
            smallResponses.settingsRead(settings);
            countAcknowledgement(ctx);
        }

        @Override
        public void onPingRead(ChannelHandlerContext ctx, long data) {
            countAcknowledgement(ctx);
        }

        /// Counts a pending PING or SETTINGS acknowledgement towards the connection's memory. Otherwise Netty
        /// would queue up to 10,000 of them for a client that does not read.
        private void countAcknowledgement(ChannelHandlerContext ctx) {
            limits.countUntil(ctx.write(Unpooled.EMPTY_BUFFER));
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast) {
            var stream = connection().stream(streamId);
            GrpcCall call = stream.getProperty(callKey);
            if (call == null) {
                call = new GrpcCall(GrpcConnection.this, stream);
                stream.setProperty(callKey, call);
                calls.add(call);
                call.begin(headers, calls.size(), loop.calls(1));
            }
            if (isLast) call.reader().received(Unpooled.EMPTY_BUFFER, true);
        }

        /// Passes a DATA frame to its call, and returns the number of bytes to credit to the flow-control
        /// window immediately.
        @Override
        public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean isLast) {
            GrpcCall call = connection().stream(streamId).getProperty(callKey);
            int consumed = call.reader().received(data, isLast);
            loop.shedHeldBytes(memory());
            return consumed + padding;
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext ctx, long data) {
            if (data != LEAVING_PING || !connection().goAwaySent()) return;
            goAway(connection().remote().lastStreamCreated());
            var _ = ctx.channel().close();
        }
    }
}
