// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.retention;

import io.trijet.shard.config.Limit;
import io.trijet.shard.config.LiveSettings;
import io.trijet.shard.config.NodeConfig.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// A numeric configuration key that decides what is deleted or given up, and that the nodes therefore compare.
/// A larger value is always the more careful one.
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

    private record Suffix(String text, long factor) {}

    private static final List<Suffix> TIMES = List.of(
            new Suffix("d", 86_400_000),
            new Suffix("h", 3_600_000),
            new Suffix("m", 60_000),
            new Suffix("s", 1_000),
            new Suffix("ms", 1));
    private static final List<Suffix> SIZES = List.of(
            new Suffix("TiB", 1L << 40),
            new Suffix("GiB", 1L << 30),
            new Suffix("MiB", 1L << 20),
            new Suffix("KiB", 1L << 10),
            new Suffix("", 1));

    private final String key;
    private final Unit unit;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final ToLongFunction<Settings> value;

    ComparedSetting(String key, Unit unit, ToLongFunction<Settings> value) {
        this.key = key;
        this.unit = unit;
        this.value = value;
    }

    /// The name in the configuration file.
    public String key() {
        return key;
    }

    public long valueIn(Settings settings) {
        return value.applyAsLong(settings);
    }

    /// Reads a value as the configuration file has it. Empty if only a later version understands the text.
    public Optional<Long> parse(String text, LiveSettings live) {
        try {
            return Optional.of(valueIn(live.reader().settings(live.first(), Map.of(key, text), Map.of())));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Whether the cluster acts on the largest value. Otherwise each leader uses its own, and a difference is only
    /// reported.
    public boolean isLargestUsed() {
        return this != TRANSACTION_CHECK_MAX;
    }

    /// Formats a value as the configuration file accepts it.
    public String format(long amount) {
        return switch (unit) {
            case MILLIS -> format(amount, TIMES);
            case BYTES -> format(amount, SIZES);
            case COUNT -> Long.toString(amount);
        };
    }

    private static String format(long amount, List<Suffix> suffixes) {
        var suffix = suffixes.stream()
                .filter(each -> amount % each.factor == 0)
                .findFirst()
                .orElseThrow();
        return amount / suffix.factor + suffix.text;
    }
}
