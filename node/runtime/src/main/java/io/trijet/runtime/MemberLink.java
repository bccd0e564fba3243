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

    /// The total size of the messages that other threads have submitted and the network's loop has not yet
    /// processed.
    final AtomicLong handedOverBytes = new AtomicLong();

    private final MemberLimits limits;
    private Duration backoff;
    private boolean wasTls;
    /// The current connection; null while disconnected.
    volatile @Nullable MemberConnection connection;

    MemberLink(NodeId peer, Address address, MemberLimits limits) {
        this.peer = peer;
        this.address = address;
        this.limits = limits;
        this.backoff = limits.initialBackoff();
    }

    /// Decides whether the next connection attempt uses TLS. In permissive mode, attempts alternate between TLS and
    /// plaintext, starting with TLS, until one succeeds.
    boolean usesTls(TlsMode mode) {
        if (mode != TlsMode.PERMISSIVE) return mode == TlsMode.ENFORCING;
        wasTls = !wasTls;
        return wasTls;
    }

    void onConnected() {
        wasTls = false;
        backoff = limits.initialBackoff();
    }

    /// Returns the delay before the next connection attempt, with exponential backoff. `chance` is a random number
    /// in `[0, 1)` that adds jitter.
    Duration nextBackoff(double chance) {
        var now = backoff;
        var doubled = backoff.multipliedBy(2);
        backoff = doubled.compareTo(limits.maxBackoff()) > 0 ? limits.maxBackoff() : doubled;
        return Duration.ofNanos((long) (now.toNanos() * (0.75 + chance / 2)));
    }

    long queuedBytes() {
        var up = connection;
        return handedOverBytes.get() + (up == null ? 0 : up.queuedBytes());
    }
}
