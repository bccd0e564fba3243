// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the small responses of one event loop iteration, such as those to sends and acknowledgements, into one
/// buffer. Netty's encoder needs five buffers and their promises per response. Owned by the connection's loop.
///
/// The header blocks use no dynamic table, so they can be interleaved with Netty's. Every other write on the connection
/// passes through this handler, and is sent after the collected responses.
final class SmallResponses extends ChannelOutboundHandlerAdapter {
    private static final int MAX_RESPONSE_BYTES = 1 << 10;
    private static final int FULL_BYTES = 14 << 10;

    /// The HPACK encoding (RFC 7541) of the response headers: `:status: 200` (static entry 8) and `content-type:
    /// application/grpc` (the name of entry 31 with a literal value).
    private static final byte[] BEGIN =
            "\u0088\u000f\u0010\u0010application/grpc".getBytes(StandardCharsets.ISO_8859_1);

    /// The HPACK encoding of the trailer `grpc-status: 0`, as a literal name and value.
    private static final byte[] SUCCESS = "\0\u000bgrpc-status\u00010".getBytes(StandardCharsets.ISO_8859_1);

    private static final int FRAMING_BYTES = 3 * Http2CodecUtil.FRAME_HEADER_LENGTH + BEGIN.length + SUCCESS.length;

    private final GrpcConnection connection;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf collected;
    /// The bytes written to the previous buffer, used to size the next one.
    private int lastBytes;

    private boolean hasDefaultTable = true;

    SmallResponses(GrpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /// Writes the response `parts`, whose encoded size is `bytes`, and closes the stream. Requires that `fits` is
    /// true.
    void add(Http2Stream stream, List<? extends MessageLite> parts, int bytes) {
        var target = withRoom(FRAMING_BYTES + bytes);
        frame(target, BEGIN.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream)
                .writeBytes(BEGIN);
        try {
            GrpcCall.encode(parts, frame(target, bytes, Http2FrameTypes.DATA, 0, stream));
        } catch (RuntimeException e) {
            // The frame is incomplete.
            connection.closeNow();
            throw e;
        }
        frame(target, SUCCESS.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, stream)
                .writeBytes(SUCCESS);
        try {
            connection
                    .encoder()
                    .flowController()
                    .incrementWindowSize(connection.connection().connectionStream(), -bytes);
        } catch (Http2Exception e) {
            throw new IllegalStateException("a window that shrinks cannot overflow", e);
        }
        // A client that is still sending is asked to stop.
        if (stream.state().remoteSideOpen()) reset(stream, Http2Error.NO_ERROR);
        else close(stream);
    }

    /// Closes the stream with RST_STREAM, which is exempt from flow control. Must not be called after GOAWAY was
    /// sent.
    void reset(Http2Stream stream, Http2Error code) {
        frame(withRoom(Http2CodecUtil.RST_STREAM_FRAME_LENGTH), Integer.BYTES, Http2FrameTypes.RST_STREAM, 0, stream)
                .writeInt((int) code.code());
        close(stream);
    }

    private void close(Http2Stream stream) {
        stream.close();
        connection.flushSoon();
    }

    private ByteBuf withRoom(int bytes) {
        var ctx = Objects.requireNonNull(context);
        if (collected != null && collected.readableBytes() >= FULL_BYTES) pass(ctx);
        if (collected == null) collected = ctx.alloc().ioBuffer(Math.max(lastBytes, bytes));
        return collected.ensureWritable(bytes);
    }

    /// Disables this fast path if the client changes the header table size. The next header block must confirm the
    /// new size, which only Netty's encoder does.
    void settingsRead(Http2Settings settings) {
        var size = settings.headerTableSize();
        hasDefaultTable &= size == null || size == Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE;
    }

    /// Returns whether the response can use this fast path. It cannot after GOAWAY, because only Netty's encoder
    /// closes the connection after the last response.
    boolean fits(Http2Stream stream, int bytes) {
        var windows = connection.encoder().flowController();
        return bytes <= MAX_RESPONSE_BYTES
                && stream.state().localSideOpen()
                && !stream.isHeadersSent()
                && windows.windowSize(stream) >= bytes
                && windows.windowSize(connection.connection().connectionStream()) >= bytes
                && hasDefaultTable
                && !connection.connection().goAwaySent()
                && connection.context().channel().isWritable();
    }

    private static ByteBuf frame(ByteBuf target, int length, byte type, int flags, Http2Stream stream) {
        return target.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream.id());
    }

    private void pass(ChannelHandlerContext ctx) {
        var answers = collected;
        if (answers == null) return;
        collected = null;
        lastBytes = answers.readableBytes();
        // Count the buffer's capacity, because that is the memory that it holds.
        int bytes = answers.capacity();
        connection.limits().queued(bytes);
        ctx.write(answers).addListener(_ -> connection.limits().queued(-bytes));
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        pass(ctx);
        var _ = ctx.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        pass(ctx);
        ctx.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (collected != null) collected.release();
        collected = null;
    }
}
