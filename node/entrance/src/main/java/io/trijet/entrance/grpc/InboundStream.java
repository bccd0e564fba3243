// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// The request bytes of one call, on their way from HTTP/2 to the gRPC library. Owned by the connection's loop.
///
/// The library buffers a whole message as soon as it sees its beginning. So a message is passed on only once its
/// memory is granted. Until then its bytes are not acknowledged, and HTTP/2's flow control stops the client after
/// one window.
///
/// ```
/// message:  compressed (1) | length (4) | bytes
/// ```
final class InboundStream {
    private static final int PREFIX_BYTES = 5;
    /// Covered by the limit on calls: heartbeats, acknowledgements and receives never wait behind sends.
    private static final int FREE_BYTES = 1 << 10;
    /// Each piece costs objects, so small frames are joined. Below half a window, or the client would wait for ever.
    private static final int PIECE_BYTES = 16 << 10;

    private final InboundGate gate;
    private final int id;
    private final GuardedCall<?, ?> call;
    private ByteBuf held = Unpooled.EMPTY_BUFFER;
    private MessageBudget.@Nullable Claim claim;
    /// Of the current message, what is not passed on yet; 0 between messages.
    private long remainingBytes;
    private boolean isAdmitted;
    private long admittedNanos;
    private boolean isEndDue;
    private boolean isClosed;

    InboundStream(InboundGate gate, int id, GuardedCall<?, ?> call) {
        this.gate = gate;
        this.id = id;
        this.call = call;
    }

    /// `data` is valid during the call only.
    void received(ByteBuf data, boolean isLast) {
        isEndDue = isLast;
        if (held.isReadable()) {
            gate.held(data.readableBytes());
            held.writeBytes(data);
            resume();
            return;
        }
        pass(data);
        if (isClosed || !data.isReadable()) return;
        held = Unpooled.buffer(data.readableBytes()).writeBytes(data);
        gate.held(held.readableBytes());
    }

    private void resume() {
        if (isClosed) return;
        var bytes = held;
        gate.held(-bytes.readableBytes());
        held = Unpooled.EMPTY_BUFFER;
        pass(bytes);
        if (isClosed || !bytes.isReadable()) return;
        held = bytes.readerIndex() == 0 ? bytes : Unpooled.copiedBuffer(bytes);
        gate.held(held.readableBytes());
    }

    /// Passes on as much as may be passed on now. The call may end at any step.
    private void pass(ByteBuf bytes) {
        while (!isClosed && bytes.isReadable()) {
            if (remainingBytes == 0 && bytes.readableBytes() < PREFIX_BYTES) break;
            if (remainingBytes == 0) begin(bytes);
            if (!admit()) return;
            int count = (int) Math.min(remainingBytes, bytes.readableBytes());
            if (count < remainingBytes && count < PIECE_BYTES) break;
            remainingBytes -= count;
            // The library keeps a piece until its message is complete; a slice would keep the whole read buffer.
            var piece = bytes.readSlice(count);
            gate.pass(id, remainingBytes == 0 ? piece : Unpooled.copiedBuffer(piece), false);
            if (remainingBytes == 0 && call.isStream()) release();
        }
        if (isClosed || !isEndDue) return;
        isEndDue = false;
        gate.pass(id, bytes.readSlice(bytes.readableBytes()), true);
    }

    private void begin(ByteBuf bytes) {
        release();
        boolean isCompressed = bytes.getByte(bytes.readerIndex()) != 0;
        long length = bytes.getUnsignedInt(bytes.readerIndex() + 1);
        remainingBytes = PREFIX_BYTES + length;
        isAdmitted = false;
        // The library rejects a longer message as soon as it sees the prefix.
        boolean isFree = length > gate.maxMessageBytes() || (length <= FREE_BYTES && !isCompressed);
        if (!isFree) claim = gate.claim(isCompressed ? gate.maxMessageBytes() : length, this::resume);
    }

    /// Whether the current message may be read.
    private boolean admit() {
        if (isAdmitted) return true;
        if (claim != null && !claim.isGranted()) return false;
        isAdmitted = true;
        admittedNanos = gate.nanos();
        if (claim != null) gate.widen(id, remainingBytes);
        return true;
    }

    private void release() {
        if (claim != null) claim.release();
        claim = null;
    }

    /// Whether a message is admitted and the client has yet to send the rest of it.
    boolean isIncomplete() {
        return isAdmitted && remainingBytes > 0;
    }

    long admittedNanos() {
        return admittedNanos;
    }

    boolean holdsBytes() {
        return held.isReadable();
    }

    GuardedCall<?, ?> call() {
        return call;
    }

    /// The call is answered or cancelled: its memory is free.
    void close() {
        isClosed = true;
        gate.held(-held.readableBytes());
        held = Unpooled.EMPTY_BUFFER;
        release();
    }
}
