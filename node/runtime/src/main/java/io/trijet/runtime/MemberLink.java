// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.runtime.tls.TlsMode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Connection state for one other member: its address, the current connection, and when to dial again.
///
/// Owned by the network's loop; `connection` may be read by any thread.
final class MemberLink {
    final NodeId peer;
    final Address address;

    /// Of the messages that other threads have sent, and that the network's loop has not taken yet.
    final AtomicLong handedOverBytes = new AtomicLong();

    private final MemberLimits limits;
    private Duration pause;
    private boolean wasTls;
    /// Null while there is none.
    volatile @Nullable MemberConnection connection;

    MemberLink(NodeId peer, Address address, MemberLimits limits) {
        this.peer = peer;
        this.address = address;
        this.limits = limits;
        this.pause = limits.firstPause();
    }

    /// Whether the next connection is to use TLS. Where both ways are allowed they alternate, TLS first, until
    /// one of them reaches the peer.
    boolean usesTls(TlsMode mode) {
        if (mode != TlsMode.PERMISSIVE) return mode == TlsMode.ENFORCING;
        wasTls = !wasTls;
        return wasTls;
    }

    void reached() {
        wasTls = false;
        pause = limits.firstPause();
    }

    /// Delay before the next attempt, longer each time; `chance` in [0, 1) spreads the members' attempts.
    Duration nextPause(double chance) {
        var now = pause;
        var doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(limits.longestPause()) > 0 ? limits.longestPause() : doubled;
        return Duration.ofNanos((long) (now.toNanos() * (0.75 + chance / 2)));
    }

    long queuedBytes() {
        var up = connection;
        return handedOverBytes.get() + (up == null ? 0 : up.queuedBytes());
    }
}
