// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalLong;

/// A clock request or response between members.
///
/// ```
///  0      1       9      17
///  ├ kind ┼ asked ┼ wall ┼ known ┤        big-endian
/// ```
/// `asked` is the requester's monotonic clock, which the response echoes; `wall` is the sender's wall clock in
/// milliseconds since 1970, correct or not; `known` is the time that the sender has from a majority of members, or -1.
/// Later versions may append fields.
record ClockMessage(boolean isRequest, long requestNanos, long wallMillis, OptionalLong knownMillis) {
    private static final int BYTES = 25;
    private static final long UNKNOWN = -1;
    private static final byte REQUEST = 1, RESPONSE = 2;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    /// The latest accepted timestamp, the end of the year 9999. Larger values could overflow in sums.
    private static final long LATEST_MILLIS = 253_402_300_799_999L;

    MemorySegment encode() {
        var bytes = MemorySegment.ofArray(new byte[BYTES]);
        bytes.set(ValueLayout.JAVA_BYTE, 0, isRequest ? REQUEST : RESPONSE);
        bytes.set(LONG, 1, requestNanos);
        bytes.set(LONG, 9, wallMillis);
        bytes.set(LONG, 17, knownMillis.orElse(UNKNOWN));
        return bytes;
    }

    /// Decodes a message; empty if the bytes are malformed.
    static Optional<ClockMessage> decode(MemorySegment bytes) {
        if (bytes.byteSize() < BYTES) return Optional.empty();
        byte kind = bytes.get(ValueLayout.JAVA_BYTE, 0);
        long wallMillis = bytes.get(LONG, 9);
        long known = bytes.get(LONG, 17);
        boolean isValid =
                (kind == REQUEST || kind == RESPONSE) && isTime(wallMillis) && (known == UNKNOWN || isTime(known));
        if (!isValid) return Optional.empty();
        var knownMillis = known == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(known);
        return Optional.of(new ClockMessage(kind == REQUEST, bytes.get(LONG, 1), wallMillis, knownMillis));
    }

    private static boolean isTime(long millis) {
        return millis >= 0 && millis <= LATEST_MILLIS;
    }
}
