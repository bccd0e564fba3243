// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// A node's report about itself to another node, on the channel `peer reports`.
///
/// ```
///  0         1       2      10     18     26     34     42
///  ├ version ┼ flags ┼ sent ┼ echo ┼ held ┼ disk ┼ cost ┼ zone (UTF-8, to the end) ─┤
/// ```
/// `sent` is the sender's clock. `echo` is the `sent` of the last report that it received from the receiver, `held`
/// ago; from these the receiver computes the round-trip time. Durations are nanoseconds, or -1 if unknown. Flag 1: the
/// sender is slow, or in the cool-down after being slow. Flag 2, from `FeatureLevel.ACCOUNTS` on: it has relaxed
/// `ack-zones = 2`.
record PeerReport(long sentNanos, long echoNanos, long heldNanos, Standing standing, boolean isRelaxed) {
    private static final byte VERSION = 1;
    private static final int EXCUSED = 1;
    private static final int RELAXED = 2;
    private static final int FIXED_BYTES = 42;
    private static final int MAX_ZONE_BYTES = 60;
    private static final long LONGEST_NANOS = Duration.ofDays(1).toNanos();

    /// The sender's measurements and zone, which are the same for all receivers.
    record Standing(long diskNanos, long costNanos, boolean isExcused, String zone) {}

    MemorySegment encode() {
        var zone = standing.zone.getBytes(StandardCharsets.UTF_8);
        return MemorySegment.ofArray(ByteBuffer.allocate(FIXED_BYTES + zone.length)
                .put(VERSION)
                .put((byte) ((standing.isExcused ? EXCUSED : 0) | (isRelaxed ? RELAXED : 0)))
                .putLong(sentNanos)
                .putLong(echoNanos)
                .putLong(heldNanos)
                .putLong(standing.diskNanos)
                .putLong(standing.costNanos)
                .put(zone)
                .array());
    }

    /// Decodes a report; empty if it is malformed or has an unsupported version.
    static Optional<PeerReport> decode(MemorySegment bytes) {
        if (bytes.byteSize() < FIXED_BYTES || bytes.byteSize() > FIXED_BYTES + MAX_ZONE_BYTES) return Optional.empty();
        var in = ByteBuffer.wrap(bytes.toArray(ValueLayout.JAVA_BYTE));
        if (in.get() != VERSION) return Optional.empty();
        int flags = in.get();
        long sent = in.getLong();
        long echo = in.getLong();
        long held = duration(in.getLong());
        var standing = new Standing(
                duration(in.getLong()),
                duration(in.getLong()),
                (flags & EXCUSED) != 0,
                StandardCharsets.UTF_8.decode(in).toString());
        return Optional.of(new PeerReport(sent, echo, held, standing, (flags & RELAXED) != 0));
    }

    /// Clamps a received duration, so that its sums and multiples cannot overflow.
    private static long duration(long nanos) {
        return Math.clamp(nanos, RecentDurations.UNKNOWN, LONGEST_NANOS);
    }
}
