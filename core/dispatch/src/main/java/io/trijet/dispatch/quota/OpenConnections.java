// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Address;
import java.util.concurrent.ConcurrentHashMap;

/// The connections over which a quota entity sends and receives, by client address. Thread-safe.
///
/// A connection that is idle for a minute no longer counts, because some close without a notification.
final class OpenConnections {
    static final long SILENCE_NANOS = 60 * RateLimit.SECOND;

    enum Received {
        KNOWN,
        NEW,
        TOO_MANY
    }

    private final ConcurrentHashMap<Address, Long> lastContactNanos = new ConcurrentHashMap<>();
    private volatile long sweptNanos;

    OpenConnections(long nowNanos) {
        sweptNanos = nowNanos;
    }

    /// Records activity on a connection, and returns whether it is known, new, or would exceed `max` connections.
    Received touch(Address client, long max, long nowNanos) {
        if (lastContactNanos.replace(client, nowNanos) != null) return Received.KNOWN;
        boolean isSweepDue = lastContactNanos.size() >= max && nowNanos - sweptNanos >= RateLimit.SECOND;
        if (isSweepDue) {
            sweptNanos = nowNanos;
            lastContactNanos.values().removeIf(lastNanos -> isSilent(lastNanos, nowNanos));
        }
        // Insert before checking, so that two threads cannot both take the last slot.
        lastContactNanos.put(client, nowNanos);
        if (lastContactNanos.size() <= max) return Received.NEW;
        lastContactNanos.remove(client);
        return Received.TOO_MANY;
    }

    void closed(Address client) {
        lastContactNanos.remove(client);
    }

    boolean isIdle(long nowNanos) {
        return lastContactNanos.values().stream().allMatch(lastNanos -> isSilent(lastNanos, nowNanos));
    }

    private static boolean isSilent(long lastNanos, long nowNanos) {
        return nowNanos - lastNanos >= SILENCE_NANOS;
    }
}
