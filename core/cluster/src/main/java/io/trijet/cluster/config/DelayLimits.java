// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.time.Duration;
import java.util.Optional;

/// Limits for delayed messages. A rejection names the limit.
///
/// `levels` are the delays that a message selects by number; it may also specify its own, up to `maxDelay`. A message
/// that a consumer failed to process is redelivered after `retryDelay` or, if that is unset, after the level for its
/// number of attempts. With `recallMessages`, a producer may cancel a pending message.
public record DelayLimits(
        DelayLevels levels, Duration maxDelay, Optional<Duration> retryDelay, boolean recallMessages) {
    /// The upper bound of any delay: ten years.
    static final Duration LONGEST = Duration.ofDays(3650);

    private static final Duration LONGEST_RETRY = Duration.ofHours(1);

    public DelayLimits {
        if (maxDelay.isNegative() || maxDelay.isZero() || maxDelay.compareTo(LONGEST) > 0)
            throw new IllegalArgumentException(
                    "max-delay must be above 0 and at most " + LONGEST.toDays() + "d, was " + maxDelay);
        if (retryDelay.isPresent()
                && (retryDelay.get().isNegative() || retryDelay.get().compareTo(LONGEST_RETRY) > 0))
            throw new IllegalArgumentException(
                    "retry-delay must be 0 to " + LONGEST_RETRY + ", was " + retryDelay.get());
    }

    public static DelayLimits defaults() {
        return new DelayLimits(DelayLevels.DEFAULT, Duration.ofDays(3), Optional.empty(), true);
    }
}
