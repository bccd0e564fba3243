// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;

/// Clock state that a node persists across restarts.
///
/// `used` and `judged` are those of `ClockRule.Choice`; `isKnown` indicates whether the time in use was known to be
/// correct. They remain valid for a later process whose wall clock has the same origin: neither the wall clock nor the
/// monotonic clock was set in between, so the machine was not rebooted.
///
/// ```
///  0      8        16      17
///  ├ used ┼ judged ┼ known ┼ observed ┤        big-endian
/// ```
record ClockMemory(long used, long judged, boolean isKnown, ObservedTime observed) {
    private static final int OBSERVED = 17;
    static final int MAX_BYTES = OBSERVED + ObservedTime.MAX_BYTES;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// Returns the time that the previous process used, so that this process can continue with it. Returns empty if
    /// that time was never verified, or if the machine was rebooted or its clock was set since. `own` is the
    /// current wall clock's offset from the monotonic clock.
    Optional<ClockRule.Choice> choice(long own, long nanos) {
        boolean isSame = isKnown && ClockRule.isNear(own, judged);
        return isSame ? Optional.of(ClockRule.Choice.of(used, own, nanos)) : Optional.empty();
    }

    /// Returns true if the two clock states differ so little that the newer one need not be saved immediately.
    boolean isLike(ClockMemory other) {
        return isKnown == other.isKnown && ClockRule.isNear(used, other.used) && ClockRule.isNear(judged, other.judged);
    }

    MemorySegment encode() {
        var rest = observed.encode();
        var bytes = MemorySegment.ofArray(new byte[Math.toIntExact(OBSERVED + rest.byteSize())]);
        bytes.set(LONG, 0, used);
        bytes.set(LONG, 8, judged);
        bytes.set(ValueLayout.JAVA_BYTE, 16, (byte) (isKnown ? 1 : 0));
        MemorySegment.copy(rest, 0, bytes, OBSERVED, rest.byteSize());
        return bytes;
    }

    /// Decodes the output of `encode`, ignoring trailing bytes.
    static ClockMemory decode(MemorySegment bytes) {
        return new ClockMemory(
                bytes.get(LONG, 0),
                bytes.get(LONG, 8),
                bytes.get(ValueLayout.JAVA_BYTE, 16) != 0,
                ObservedTime.decode(bytes.asSlice(OBSERVED)));
    }
}
