// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Stream;
import io.trijet.grpc.wire.Code;
import io.trijet.session.call.Abort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Assembles the requests of one call from the bytes of its stream. Owned by the connection's loop.
///
/// A request is read only once its memory is granted, and the next one of a stream only when the service asks for it.
/// Until then its bytes are not acknowledged, and HTTP/2's flow control stops the client after one window.
///
/// ```
/// request:  compressed (1) | length (4) | bytes
/// ```
final class RequestReader {
    static final int PREFIX_BYTES = 5;

    /// The size up to which a request is charged directly to its call instead of waiting for the `MessageBudget`.
    /// Heartbeats, acknowledgements and receive requests therefore never wait behind sends.
    private static final int FREE_BYTES = 1 << 10;

    /// The number of bytes of a large request that a client must send to count as making progress rather than
    /// stalled.
    private static final int PROGRESS_BYTES = 16 << 10;

    private static final byte[] NO_BYTES = {};

    private enum State {
        PREFIX,
        WAITING_FOR_MEMORY,
        BYTES,
        DELIVERED,
        CLOSED
    }

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final GrpcCall call;
    private State state = State.PREFIX;
    private ByteBuf held = Unpooled.EMPTY_BUFFER;
    private MessageBudget.@Nullable Claim claim;
    private long prefix;
    private byte[] request = NO_BYTES;

    /// The number of bytes read so far: first of the gRPC length prefix and then, once memory is granted, of the
    /// request itself.
    private int filled;

    private long admittedNanos;
    private boolean isEndDue;

    RequestReader(GrpcConnection connection, Http2Stream stream, GrpcCall call) {
        this.connection = connection;
        this.stream = stream;
        this.call = call;
    }

    /// Processes received data, and returns the number of bytes consumed. `data` is valid only until this method
    /// returns.
    int received(ByteBuf data, boolean isLast) {
        int count = data.readableBytes();
        isEndDue = isLast;
        if (!held.isReadable()) read(data);
        int left = state == State.CLOSED ? 0 : data.readableBytes();
        if (left > 0) hold(data);
        return count - left;
    }

    private void hold(ByteBuf data) {
        int count = data.readableBytes();
        int capacity = held.capacity();
        if (!held.isReadable()) held = connection.context().alloc().ioBuffer(count);
        held.writeBytes(data);
        connection.limits().held(count);
        connection.memory().addBuffers(held.capacity() - capacity);
    }

    /// Removes and returns the buffered bytes. The caller must release them.
    private ByteBuf takeHeld() {
        var bytes = held;
        held = Unpooled.EMPTY_BUFFER;
        connection.limits().held(-bytes.readableBytes());
        connection.memory().addBuffers(-bytes.capacity());
        return bytes;
    }

    /// Starts reading the stream's next request, once the service has handled the previous one.
    void readNext() {
        if (state != State.DELIVERED) return;
        release();
        state = State.PREFIX;
        resume();
    }

    private void resume() {
        var bytes = takeHeld();
        try {
            connection.consumed(stream, received(bytes, isEndDue));
        } finally {
            bytes.release();
        }
    }

    /// Reads as much as the current state allows. Any step may end the call.
    private void read(ByteBuf bytes) {
        while (state == State.PREFIX && bytes.isReadable()) {
            prefix = prefix << Byte.SIZE | bytes.readUnsignedByte();
            if (++filled == PREFIX_BYTES) claim();
        }
        if (state == State.WAITING_FOR_MEMORY && (claim == null || claim.isGranted())) admit();
        if (state == State.BYTES) fill(bytes);
        if (!isEndDue || bytes.isReadable() || state == State.CLOSED) return;
        if (state == State.PREFIX && filled == 0) call.halfClosed();
        else if (state != State.DELIVERED) call.reject(Code.BAD_REQUEST, "the call ended in the middle of a request");
    }

    private int maxBytes() {
        return connection.loop().limits().messageBytes();
    }

    private boolean isCompressed() {
        return prefix >>> Integer.SIZE != 0;
    }

    private void claim() {
        long length = Integer.toUnsignedLong((int) prefix);
        state = State.WAITING_FOR_MEMORY;
        if (length > maxBytes()) tooLarge();
        else if (length > FREE_BYTES || isCompressed())
            claim = connection.limits().claim(isCompressed() ? maxBytes() : length, this::resume);
        else call.holdRequest(length);
    }

    private void tooLarge() {
        call.abort(Abort.RESOURCE_EXHAUSTED, "gRPC message exceeds maximum size " + maxBytes());
    }

    private void admit() {
        state = State.BYTES;
        request = new byte[(int) prefix];
        filled = 0;
        admittedNanos = connection.loop().nanos();
        if (request.length > GrpcConnection.WINDOW_BYTES) connection.widen(stream, request.length);
    }

    private void fill(ByteBuf bytes) {
        int count = Math.min(request.length - filled, bytes.readableBytes());
        bytes.readBytes(request, filled, count);
        if ((filled + count) / PROGRESS_BYTES > filled / PROGRESS_BYTES)
            connection.limits().advanced();
        filled += count;
        if (filled < request.length) return;
        var whole = request;
        boolean isCompressed = isCompressed();
        connection.limits().advanced();
        state = State.DELIVERED;
        request = NO_BYTES;
        prefix = 0;
        filled = 0;
        if (isCompressed) inflate(whole);
        else call.request(whole);
    }

    /// Decompresses a gzip request and delivers it. Official clients advertise gzip but do not use it.
    private void inflate(byte[] compressed) {
        try (var plain = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            var bytes = plain.readNBytes(maxBytes() + 1);
            if (bytes.length > maxBytes()) tooLarge();
            else call.request(bytes);
        } catch (IOException e) {
            call.abort(Abort.UNIMPLEMENTED, "a compressed request must be gzip: " + e.getMessage());
        }
    }

    private void release() {
        if (claim != null) claim.release();
        claim = null;
    }

    /// Returns how long the body of the current request has been arriving, counted from when its memory was
    /// granted; 0 if no body is being read.
    long incompleteNanos() {
        return state == State.BYTES ? connection.loop().nanos() - admittedNanos : 0;
    }

    /// Stops charging the delivered request to the memory budget, because the service does so.
    void endCharge() {
        if (claim != null) claim.endCharge();
    }

    boolean hasClaim() {
        return claim != null;
    }

    boolean holdsBytes() {
        return held.isReadable();
    }

    /// Releases the memory of the call's request, and drops any further input. Idempotent.
    void close() {
        state = State.CLOSED;
        takeHeld().release();
        request = NO_BYTES;
        release();
    }
}
