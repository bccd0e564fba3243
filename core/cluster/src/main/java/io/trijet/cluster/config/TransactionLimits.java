// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.time.Duration;

/// The times at which a producer is asked for the outcome of a transaction (RocketMQ: `BrokerConfig`).
///
/// An undecided half message is checked `timeout` after it was stored, then every `checkInterval`, `maxChecks` times in
/// total.
public record TransactionLimits(Duration timeout, Duration checkInterval, int maxChecks) {
    private static final Duration CEILING = Duration.ofDays(1);
    private static final int WAIT_FACTOR = 8;
    private static final Duration LONGEST_WAIT = Duration.ofHours(1);

    public TransactionLimits {
        check("transaction-timeout", timeout);
        check("transaction-check-interval", checkInterval);
        if (maxChecks < 1 || maxChecks > 1000)
            throw new IllegalArgumentException("transaction-check-max must be 1 to 1000, was " + maxChecks);
    }

    public static TransactionLimits defaults() {
        return new TransactionLimits(Duration.ofSeconds(6), Duration.ofSeconds(30), 15);
    }

    /// Returns how long a half message waits for a disconnected producer before its checks start to count toward
    /// `maxChecks`. The wait is bounded because an undecided half message prevents log deletion.
    public Duration producerWait() {
        var wait = checkInterval.multipliedBy((long) maxChecks * WAIT_FACTOR);
        return wait.compareTo(LONGEST_WAIT) < 0 ? wait : LONGEST_WAIT;
    }

    private static void check(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(CEILING) > 0)
            throw new IllegalArgumentException(name + " must be above 0 and at most " + CEILING + ", was " + value);
    }
}
