// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Stands between a connection's HTTP/2 frames and the gRPC library, and gives each call's bytes to its
/// `InboundStream`. Owned by the connection's loop.
final class InboundGate extends Http2FrameListenerDecorator {
    /// What a client may send of a call without being asked: HTTP/2's default, which holds before any settings do.
    static final int WINDOW_BYTES = 65_535;
    /// What may be on the wire for all calls together. It costs no memory: each call has its own window.
    private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    private final Http2ConnectionHandler http2;
    private final GrpcChannels loop;
    private final MessageBudget.Share small;
    private final MessageBudget.Share large;
    private final SequencedMap<Integer, InboundStream> streams = new LinkedHashMap<>();
    /// Null until the first call.
    private @Nullable ChannelHandlerContext context;
    private int newestId;
    private long heldBytes;
    private long passedBytes;

    InboundGate(Http2ConnectionHandler http2, GrpcChannels loop) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.loop = loop;
        small = loop.smallMessages().share();
        large = loop.largeMessages().share();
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
            boolean isLast)
            throws Http2Exception {
        boolean isFirst = context == null;
        context = ctx;
        if (isFirst) widen(http2.connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        newestId = streamId;
        super.onHeadersRead(ctx, streamId, headers, dependency, weight, isExclusive, padding, isLast);
    }

    /// Registers the call whose headers are being read, and returns the id of its stream. With a direct executor the
    /// library starts a call within `onHeadersRead`.
    int open(GuardedCall<?, ?> call) {
        var before = streams.put(newestId, new InboundStream(this, newestId, call));
        assert before == null : "two calls on stream " + newestId;
        return newestId;
    }

    /// Drops what the client still sends of this call. Idempotent.
    void close(int id) {
        var stream = streams.remove(id);
        if (stream != null) stream.close();
    }

    void closeAll() {
        List.copyOf(streams.keySet()).forEach(this::close);
    }

    /// Returns the bytes that are consumed now. The library consumes the others once it gets them.
    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean isLast) {
        var stream = streams.get(streamId);
        if (stream == null) return data.readableBytes() + padding;
        stream.received(data, isLast);
        loop.shedHeldBytes();
        return padding;
    }

    void pass(int id, ByteBuf data, boolean isLast) {
        passedBytes += data.readableBytes();
        try {
            listener.onDataRead(context(), id, data, 0, isLast);
        } catch (Http2Exception e) {
            http2.onError(context(), false, e);
        }
    }

    /// `whenGranted` runs as a task of its own.
    MessageBudget.Claim claim(long bytes, Runnable whenGranted) {
        return (bytes <= WINDOW_BYTES ? small : large)
                .claim(bytes, () -> context().executor().execute(whenGranted));
    }

    /// Lets the client send a large message without waiting for a window update after each piece.
    void widen(int id, long bytes) {
        var stream = http2.connection().stream(id);
        if (stream == null || bytes <= WINDOW_BYTES) return;
        int window = http2.decoder().flowController().initialWindowSize(stream);
        if (window < WINDOW_BYTES + bytes) widen(stream, (int) (WINDOW_BYTES + bytes - window));
    }

    private void widen(Http2Stream stream, int bytes) {
        try {
            http2.decoder().flowController().incrementWindowSize(stream, bytes);
            context().flush();
        } catch (Http2Exception e) {
            http2.onError(context(), true, e);
        }
    }

    /// The bytes that calls hold outside the budgets grew, or shrank (negative).
    void held(long bytes) {
        heldBytes += bytes;
        loop.held(bytes);
    }

    long heldBytes() {
        return heldBytes;
    }

    /// All bytes that the library got so far.
    long passedBytes() {
        return passedBytes;
    }

    /// The newest call that holds bytes outside the budgets.
    GuardedCall<?, ?> newestHolder() {
        return streams.reversed().values().stream()
                .filter(InboundStream::holdsBytes)
                .findFirst()
                .orElseThrow()
                .call();
    }

    /// How long the oldest incomplete message has been admitted; 0 if there is none.
    long incompleteNanos() {
        long now = nanos();
        return streams.values().stream()
                .filter(InboundStream::isIncomplete)
                .mapToLong(stream -> now - stream.admittedNanos())
                .max()
                .orElse(0);
    }

    int maxMessageBytes() {
        return loop.limits().messageBytes();
    }

    long nanos() {
        return loop.nanos();
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context, "no call has begun");
    }
}
