// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;

/// Reads the code, opaque and flags of a frame that `FrameCodec` rejects, so that an error response can be sent.
///
/// The frame's length is known to be valid, so the next frame can be found regardless of this one's content. Only this
/// request is then rejected, not all clients that share the connection.
public final class FrameHead {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private FrameHead() {}

    /// Returns the number of bytes from the frame's start to the end of its header. `prefix` holds the frame's
    /// first `FrameCodec.PREFIX_BYTES`.
    public static int bytes(MemorySegment prefix) {
        return FrameCodec.PREFIX_BYTES + (prefix.get(INT, 4) & FrameCodec.HEADER_LENGTH_MASK);
    }

    /// Decodes a frame without its remark, fields and body. `frame` must contain at least the whole header. Returns
    /// empty if code, opaque and flags cannot be read reliably.
    public static Optional<Frame> read(MemorySegment frame) {
        if (frame.byteSize() < FrameCodec.PREFIX_BYTES || frame.byteSize() < bytes(frame)) return Optional.empty();
        int headerBytes = bytes(frame) - FrameCodec.PREFIX_BYTES;
        try {
            return switch (frame.get(INT, 4) >>> 24) {
                case 0 -> Optional.of(JsonHeader.decodeHead(header(frame, headerBytes)));
                case 1 -> BinaryHeader.decodeHead(header(frame, Math.min(headerBytes, BinaryHeader.HEAD_BYTES)));
                default -> Optional.empty();
            };
        } catch (MalformedFrameException _) {
            return Optional.empty();
        }
    }

    private static byte[] header(MemorySegment frame, int bytes) {
        return frame.asSlice(FrameCodec.PREFIX_BYTES, bytes).toArray(ValueLayout.JAVA_BYTE);
    }

    /// Returns the error response for a malformed frame, with the given reason.
    public static Response rejection(Frame head, String reason) {
        boolean isSend = switch (head.code()) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2 -> true;
            default -> false;
        };
        return isSend
                ? Response.reject(
                        ResponseCode.MESSAGE_ILLEGAL,
                        "message rejected, its properties or body may be too large: " + reason)
                : Response.reject(ResponseCode.INVALID_PARAMETER, "request " + head.code() + " rejected: " + reason);
    }
}
