// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.time.Duration;

/// Limits of the network between members.
///
/// A connection is closed if a handshake message exceeds `handshakeBytes`, the handshake does not complete within
/// `handshakeDeadline`, there are already `unproven` unauthenticated connections, or a frame exceeds
/// `frameBytes`. A message is dropped if more than `outboundBytes` would be queued for a member, or half as many wait
/// for a lane. A member that sends nothing for `silence` is considered down. Reconnection uses exponential backoff from
/// `initialBackoff` to `maxBackoff`.
public record MemberLimits(
        int handshakeBytes,
        Duration handshakeDeadline,
        int unproven,
        int frameBytes,
        long outboundBytes,
        Duration silence,
        Duration initialBackoff,
        Duration maxBackoff) {
    public static final MemberLimits DEFAULT = new MemberLimits(
            1024,
            Duration.ofSeconds(2),
            64,
            32 << 20,
            64L << 20,
            Duration.ofSeconds(4),
            Duration.ofMillis(50),
            Duration.ofSeconds(1));
}
