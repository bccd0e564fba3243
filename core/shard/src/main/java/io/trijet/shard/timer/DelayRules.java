// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

import io.trijet.cluster.config.DelayLimits;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.message.Delay;
import io.trijet.protocol.message.MessageProperties;
import java.util.List;
import java.util.Optional;

/// Rules for the delivery time of a message that requests a delay, or that a consumer failed to process. Pure.
public final class DelayRules {
    private static final int FIRST_RETRY_LEVEL = 3;

    private DelayRules() {}

    /// Returns why the delay that a producer requests is illegal, or empty if it is valid.
    public static Optional<Delay.Illegal> fault(Delay delay, DelayLimits limits, long nowMillis) {
        if (delay instanceof Delay.Illegal illegal) return Optional.of(illegal);
        boolean isTooLong = delay instanceof Delay.Until(long due)
                && due - nowMillis > limits.maxDelay().toMillis();
        if (!isTooLong) return Optional.empty();
        return Optional.of(new Delay.Illegal("the delay is longer than max-delay = "
                + limits.maxDelay().toSeconds() + "s: choose a shorter one, or raise the limit"));
    }

    /// Returns the delivery time for a delay, or empty if the message is delivered immediately.
    public static Optional<Schedule> schedule(Delay delay, DelayLimits limits, long nowMillis) {
        return switch (delay) {
            case Delay.None _, Delay.Illegal _ -> Optional.empty();
            case Delay.Until(long due) -> Optional.of(new Schedule(0, due));
            case Delay.Level(int level) -> Optional.of(atLevel(level, limits, nowMillis));
        };
    }

    private static Schedule atLevel(int level, DelayLimits limits, long nowMillis) {
        return new Schedule(
                limits.levels().clamp(level),
                nowMillis + limits.levels().of(level).toMillis());
    }

    /// Returns the delay level for a message that has already failed `tries` times. `requestedLevel` is the level
    /// that the consumer requested; 0 lets the broker choose.
    public static int retryLevel(int requestedLevel, int tries) {
        return requestedLevel > 0 ? requestedLevel : FIRST_RETRY_LEVEL + tries;
    }

    /// Returns the redelivery time of a message that a remoting consumer has sent back for the `retry`-th time,
    /// counted from 1. The group's retry policy or `retry-delay` overrides the message's delay level.
    public static Optional<Schedule> retry(
            MessageProperties properties, int retry, GroupConfig group, DelayLimits limits, long nowMillis) {
        var own = ownRetryMillis(group, limits);
        if (own.isEmpty()) return schedule(Delay.of(properties, nowMillis), limits, nowMillis);
        long millis = own.get().get(Math.clamp(retry - 1L, 0, own.get().size() - 1));
        return millis == 0 ? Optional.empty() : Optional.of(new Schedule(FIRST_RETRY_LEVEL, nowMillis + millis));
    }

    /// Returns the backoff before each retry, for version 5 consumers, which apply it themselves. The last value is
    /// used for all further retries. Without a retry policy or `retry-delay`, these are the delay levels from level
    /// 1 on, as in RocketMQ.
    public static List<Long> retryMillis(GroupConfig group, DelayLimits limits) {
        return ownRetryMillis(group, limits)
                .orElseGet(() -> limits.levels().delays().stream()
                        .map(delay -> Math.min(delay.toMillis(), GroupRetryPolicy.MAX_MILLIS))
                        .toList());
    }

    private static Optional<List<Long>> ownRetryMillis(GroupConfig group, DelayLimits limits) {
        return group.retryPolicy()
                .map(GroupRetryPolicy::delaysMillis)
                .or(() -> limits.retryDelay().map(delay -> List.of(delay.toMillis())));
    }
}
