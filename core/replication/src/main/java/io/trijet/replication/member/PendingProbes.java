// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import java.util.OptionalLong;

/// The send times of the latest handshakes, by nonce: a response proves that its sender was alive after that time.
public final class PendingProbes {
    private static final int KEPT = 256;

    private final long[] nonces = new long[KEPT];
    private final long[] nanos = new long[KEPT];

    public void sent(long nonce, long nowNanos) {
        int slot = slot(nonce);
        nonces[slot] = nonce;
        nanos[slot] = nowNanos;
    }

    /// Returns the time at which the handshake with `nonce` was sent; empty if the nonce is unknown or too old.
    public OptionalLong when(long nonce) {
        int slot = slot(nonce);
        return nonces[slot] == nonce && nonce != 0 ? OptionalLong.of(nanos[slot]) : OptionalLong.empty();
    }

    private static int slot(long nonce) {
        return Math.floorMod(nonce, KEPT);
    }
}
