// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig.Settings;
import io.trijet.protocol.text.Units;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// A numeric configuration key that decides what is deleted or given up, and that the nodes therefore compare. A larger
/// value is always the more conservative one.
///
/// To compare one more key, add a constant. `RetentionAgreement.largest` then returns the cluster's value for it.
public enum ComparedSetting {
    RETENTION("retention", Unit.MILLIS, settings -> settings.retention().keep().toMillis()),
    RETENTION_SIZE(
            "retention-size", Unit.BYTES, settings -> settings.retention().maxBytes()),
    ARCHIVE_GRACE(
            "archive-grace",
            Unit.MILLIS,
            settings ->
                    Duration.ofNanos(settings.limits().get(Limit.ARCHIVE_GRACE)).toMillis()),
    TRANSACTION_CHECK_MAX(
            "transaction-check-max",
            Unit.COUNT,
            settings -> settings.transactions().maxChecks());

    private enum Unit {
        MILLIS,
        BYTES,
        COUNT
    }

    private final String key;
    private final Unit unit;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final ToLongFunction<Settings> value;

    ComparedSetting(String key, Unit unit, ToLongFunction<Settings> value) {
        this.key = key;
        this.unit = unit;
        this.value = value;
    }

    /// Returns the key in the configuration file.
    public String key() {
        return key;
    }

    public long valueIn(Settings settings) {
        return value.applyAsLong(settings);
    }

    /// Parses a value in the configuration file's format. Returns empty if only a later version understands the
    /// text.
    public Optional<Long> parse(String text, LiveSettings live) {
        try {
            return Optional.of(valueIn(live.reader().settings(live.first(), Map.of(key, text), Map.of())));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether the cluster applies the largest value of any node. Otherwise each leader uses its own, and a
    /// difference is only reported.
    public boolean isLargestUsed() {
        return this != TRANSACTION_CHECK_MAX;
    }

    /// Formats a value as the configuration file accepts it.
    public String format(long amount) {
        return switch (unit) {
            case MILLIS -> Units.MILLIS.format(amount);
            case BYTES -> Units.BYTES.format(amount);
            case COUNT -> Long.toString(amount);
        };
    }
}
