// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.text.Units;
import io.trijet.replication.ReplicationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keys for the limits that error messages name, most of them from the table `Limit`. `docs/limits.md` explains them.
final class LimitKeys {
    /// The limits on pending work. They cannot change at runtime, because components read them when constructed.
    private static final Set<Limit> READ_AT_START = EnumSet.of(
            Limit.MAX_UNACKNOWLEDGED_COUNT,
            Limit.MAX_UNACKNOWLEDGED_BYTES,
            Limit.MAX_WAITING_PULLS,
            Limit.MAX_WAITING_PULLS_PER_CONNECTION,
            Limit.MAX_WAITING_PULL_BYTES,
            Limit.MAX_CALLS_PER_CONNECTION,
            Limit.MAX_FORWARDED,
            Limit.MAX_FORWARDED_BYTES,
            Limit.MAX_PARKED,
            Limit.MAX_PARKED_BYTES);

    /// The limits that RocketMQ has too, by its names.
    static final Map<String, Limit> ALIASES = Map.of(
            "maxTransferCountOnMessageInMemory",
            Limit.MAX_PULL_MESSAGES,
            "maxTransferBytesOnMessageInMemory",
            Limit.MAX_PULL_BYTES);

    private static final List<LimitKey> OF_BROKER = Arrays.stream(Limit.values())
            .filter(limit -> !limit.meaning().isEmpty())
            .map(LimitKeys::key)
            .toList();

    static final Key<Long> CHECKPOINT_BYTES = new Key<>(
            "checkpoint-bytes",
            Units.BYTES.format(ReplicationConfig.Limits.defaults().checkpointBytes()),
            "largest state snapshot a replica accepts, below 2GiB",
            Units::bytes);

    /// A duration that is effectively infinite.
    private static final Duration NEVER = Duration.ofDays(3650);

    private record LimitKey(Limit limit, Key<Long> key) {}

    private LimitKeys() {}

    static List<Key<?>> all() {
        var keys = new ArrayList<Key<?>>();
        for (var each : OF_BROKER) keys.add(each.key);
        keys.add(CHECKPOINT_BYTES);
        return keys;
    }

    static BrokerLimits broker(Configuration values) {
        var limits = BrokerLimits.defaults()
                .with(Limit.SLAVE_TIMEOUT, values.get(Keys.SLAVE_TIMEOUT))
                .with(Limit.MAX_SEND_WAIT, orNever(values.get(Keys.MAX_SEND_WAIT)))
                .with(Limit.ROUTE_REFRESH, values.get(Keys.ROUTE_REFRESH))
                .with(Limit.ARCHIVE_GRACE, values.get(ArchiveKeys.GRACE))
                .with(Limit.VALIDATE_OFFSETS_FOR, orShortest(values.get(Keys.VALIDATE_OFFSETS_FOR)))
                .with(Limit.REPAIR_AFTER, orNever(values.get(Keys.REPAIR_AFTER)))
                .with(Limit.BALANCE_AFTER, orNever(values.get(Keys.BALANCE_AFTER)))
                .with(Limit.ADD_BROKER_NAMES_AFTER, orNever(values.get(Keys.ADD_BROKER_NAMES_AFTER)));
        for (var each : OF_BROKER) limits = limits.with(each.limit, values.get(each.key));
        return limits;
    }

    private static Duration orShortest(Duration period) {
        return period.isZero() ? Duration.ofNanos(1) : period;
    }

    private static Duration orNever(Duration after) {
        return after.isZero() ? NEVER : after;
    }

    private static LimitKey key(Limit limit) {
        boolean isCount = limit.unit() == Limit.Unit.COUNT;
        var key = new Key<>(
                limit.key(),
                isCount ? Long.toString(limit.standard()) : Units.BYTES.format(limit.standard()),
                limit.meaning(),
                isCount ? text -> (long) Integer.parseInt(text) : Units::bytes);
        for (var alias : ALIASES.entrySet()) if (alias.getValue() == limit) key.alias(alias.getKey());
        return new LimitKey(limit, READ_AT_START.contains(limit) ? key : key.live());
    }
}
