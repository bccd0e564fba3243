// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.trijet.runtime.metrics.ServerMetric;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The reason for closing a connection whose next four bytes are not a valid frame length. They are usually the start
/// of another protocol's handshake. Pure.
record BadFrameLength(ServerMetric metric, String why) {
    private static final byte TLS_HANDSHAKE = 0x16;

    /// The multiple of the frame limit at which a length is treated as garbage instead of an oversized frame.
    private static final int MAX_TIMES_TOO_LONG = 16;

    /// Returns whether no RocketMQ client would send this frame length. `isFirst` is true for the connection's
    /// first bytes.
    static boolean isGarbage(int length, boolean isFirst, int frameBytes) {
        boolean isTooLong = length > frameBytes - Integer.BYTES;
        return length <= 0 || (isTooLong && (isTls(length, isFirst) || length / MAX_TIMES_TOO_LONG >= frameBytes));
    }

    private static boolean isTls(int length, boolean isFirst) {
        return isFirst && length >>> 24 == TLS_HANDSHAKE;
    }

    static BadFrameLength of(int length, boolean isFirst, int frameBytes) {
        if (isTls(length, isFirst))
            return new BadFrameLength(
                    ServerMetric.CLIENT_TLS_REFUSED,
                    "the client uses TLS, but this port does not:"
                            + " start the client without tls.enable, or set tls-certificate on this node");
        var bytes = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
        var why = switch (isFirst ? new String(bytes, StandardCharsets.US_ASCII) : "") {
            case "PROX", "\r\n\r\n" ->
                "the client uses the PROXY protocol, but proxy-protocol-from does not list its address";
            case "GET ", "POST", "HEAD" -> "the client sent HTTP, but this port uses the RocketMQ remoting protocol";
            default -> "invalid frame length " + length + ", must be from 1 to " + (frameBytes - Integer.BYTES);
        };
        return new BadFrameLength(ServerMetric.CLIENT_FRAMES_MALFORMED, why);
    }
}
