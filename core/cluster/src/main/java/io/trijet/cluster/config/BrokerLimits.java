// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A value for each `Limit`, in its range. Immutable.
public final class BrokerLimits {
    private static final BrokerLimits DEFAULTS = new BrokerLimits(new EnumMap<>(
            Arrays.stream(Limit.values()).collect(Collectors.toMap(Function.identity(), Limit::standard))));

    private final Map<Limit, Long> values;

    private BrokerLimits(Map<Limit, Long> values) {
        this.values = values;
    }

    public static BrokerLimits defaults() {
        return DEFAULTS;
    }

    /// Returns the limit's value as bytes, nanoseconds or a count, depending on `Limit.unit`.
    public long get(Limit limit) {
        return Objects.requireNonNull(values.get(limit));
    }

    /// Returns the value of a limit whose unit is `COUNT`.
    public int count(Limit limit) {
        return (int) get(limit);
    }

    /// Returns a copy with one limit changed. Throws `IllegalArgumentException`, naming the limit, if the value is
    /// out of range.
    public BrokerLimits with(Limit limit, long value) {
        limit.check(value);
        var changed = new EnumMap<>(values);
        changed.put(limit, value);
        return new BrokerLimits(changed);
    }

    public BrokerLimits with(Limit limit, Duration value) {
        return with(limit, TimeUnit.NANOSECONDS.convert(value));
    }
}
