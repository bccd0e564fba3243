// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.text.Units;
import io.trijet.replication.ReplicationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// Keys for the limits that error messages name, most of them from the table `Limit`. `docs/limits.md` explains them.
final class LimitKeys {
    /// The limits that RocketMQ has too, by its names.
    static final Map<String, Limit> ALIASES = Map.of(
            "maxTransferCountOnMessageInMemory",
            Limit.MAX_PULL_MESSAGES,
            "maxTransferBytesOnMessageInMemory",
            Limit.MAX_PULL_BYTES);

    private static final Map<Limit, Key<Long>> AMOUNTS = keys(false, LimitKeys::amount);
    private static final Map<Limit, Key<Duration>> TIMES = keys(true, LimitKeys::time);

    static final Key<Long> CHECKPOINT_BYTES = new Key<>(
            "checkpoint-bytes",
            Units.BYTES.format(ReplicationConfig.Limits.defaults().checkpointBytes()),
            "largest state snapshot a replica accepts, below 2GiB",
            Units::bytes);

    private LimitKeys() {}

    /// Returns the keys of counts and sizes.
    static List<Key<?>> all() {
        var keys = new ArrayList<Key<?>>(AMOUNTS.values());
        keys.add(CHECKPOINT_BYTES);
        return keys;
    }

    static List<Key<?>> times() {
        return List.copyOf(TIMES.values());
    }

    /// Returns the key of a time, so that it can be listed next to related keys.
    static Key<Duration> of(Limit time) {
        return Objects.requireNonNull(TIMES.get(time), time.key());
    }

    static BrokerLimits broker(Configuration values) {
        var limits = BrokerLimits.defaults();
        for (var each : TIMES.entrySet())
            limits = limits.with(each.getKey(), each.getKey().effective(values.get(each.getValue())));
        for (var each : AMOUNTS.entrySet()) limits = limits.with(each.getKey(), values.get(each.getValue()));
        return limits;
    }

    private static <T> Map<Limit, Key<T>> keys(boolean ofTimes, Function<Limit, Key<T>> factory) {
        var keys = new EnumMap<Limit, Key<T>>(Limit.class);
        for (var limit : Limit.values()) {
            if (limit.meaning().isEmpty() || (limit.unit() == Limit.Unit.NANOS) != ofTimes) continue;
            var key = factory.apply(limit);
            limit.liveLevel().ifPresent(key::liveFrom);
            for (var alias : ALIASES.entrySet()) if (alias.getValue() == limit) key.alias(alias.getKey());
            keys.put(limit, key);
        }
        return keys;
    }

    private static Key<Long> amount(Limit limit) {
        boolean isCount = limit.unit() == Limit.Unit.COUNT;
        return new Key<>(
                limit.key(),
                isCount ? Long.toString(limit.standard()) : Units.BYTES.format(limit.standard()),
                limit.meaning(),
                isCount ? text -> (long) Integer.parseInt(text) : Units::bytes);
    }

    private static Key<Duration> time(Limit limit) {
        var standard = Units.MILLIS.format(Duration.ofNanos(limit.standard()).toMillis());
        return new Key<>(limit.key(), standard, limit.meaning(), Units::duration);
    }
}
