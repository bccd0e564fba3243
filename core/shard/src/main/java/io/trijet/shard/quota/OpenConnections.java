// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.environment.Address;
import java.util.concurrent.ConcurrentHashMap;

/// The connections over which a quota entity sends and receives, by client address. Thread-safe.
///
/// A connection that is idle for a minute no longer counts, because some close without a notification.
final class OpenConnections {
    static final long SILENCE_NANOS = 60 * RateLimit.SECOND;

    enum Heard {
        KNOWN,
        NEW,
        TOO_MANY
    }

    private final ConcurrentHashMap<Address, Long> heardNanos = new ConcurrentHashMap<>();
    private volatile long sweptNanos;

    OpenConnections(long nowNanos) {
        sweptNanos = nowNanos;
    }

    /// A client says something over a connection, of which `most` may be open.
    Heard heard(Address client, long most, long nowNanos) {
        if (heardNanos.replace(client, nowNanos) != null) return Heard.KNOWN;
        boolean isSweepDue = heardNanos.size() >= most && nowNanos - sweptNanos >= RateLimit.SECOND;
        if (isSweepDue) {
            sweptNanos = nowNanos;
            heardNanos.values().removeIf(heard -> isSilent(heard, nowNanos));
        }
        if (heardNanos.size() >= most) return Heard.TOO_MANY;
        heardNanos.put(client, nowNanos);
        return Heard.NEW;
    }

    void closed(Address client) {
        heardNanos.remove(client);
    }

    boolean isIdle(long nowNanos) {
        return heardNanos.values().stream().allMatch(heard -> isSilent(heard, nowNanos));
    }

    private static boolean isSilent(long heard, long nowNanos) {
        return nowNanos - heard >= SILENCE_NANOS;
    }
}
