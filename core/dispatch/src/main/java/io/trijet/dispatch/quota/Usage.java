// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.protocol.name.QuotaKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// How much a user, client, topic or consumer group has recently sent and received, and over which connections.
/// Thread-safe.
final class Usage {
    private final Map<QuotaKind, RateLimit> rates = new EnumMap<>(QuotaKind.class);
    private final OpenConnections connections;

    Usage(long nowNanos) {
        connections = new OpenConnections(nowNanos);
        for (var kind : QuotaKind.values()) if (kind.isRate()) rates.put(kind, new RateLimit(nowNanos));
    }

    RateLimit of(QuotaKind rate) {
        return Objects.requireNonNull(rates.get(rate));
    }

    OpenConnections connections() {
        return connections;
    }

    /// Returns whether this entry can be evicted: all its token buckets are full, and it has no active connection.
    boolean isIdle(long nowNanos) {
        return rates.values().stream().allMatch(rate -> rate.isIdle(nowNanos)) && connections.isIdle(nowNanos);
    }
}
