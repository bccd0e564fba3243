// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.time.Duration;

/// Limits of the network between members.
///
/// A handshake message longer than `handshakeBytes`, a handshake not done by `handshakeDeadline`, a connection
/// beyond `unproven` unauthenticated ones, and a frame longer than `frameBytes` each close that connection. A
/// message that would make more than `outboundBytes` wait for a member is dropped. A member that sends nothing
/// for `silence` counts as gone. Dialling is repeated after `firstPause`, doubled up to `longestPause`.
public record MemberLimits(
        int handshakeBytes,
        Duration handshakeDeadline,
        int unproven,
        int frameBytes,
        long outboundBytes,
        Duration silence,
        Duration firstPause,
        Duration longestPause) {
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
