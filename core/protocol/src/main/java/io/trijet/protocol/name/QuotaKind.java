// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.name;

import io.trijet.protocol.text.InvalidValue;
import io.trijet.protocol.text.Units;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/// The quantity that a quota of a user, client, topic or consumer group limits.
///
/// A quota is a replicated setting: `quota-in` = `1000/s`. `parse` reads what `text` writes.
public enum QuotaKind {
    MESSAGES_IN("in", Unit.MESSAGES_A_SECOND),
    BYTES_IN("in-bytes", Unit.BYTES_A_SECOND),
    /// Messages delivered per second. An empty response counts as one message.
    MESSAGES_OUT("out", Unit.MESSAGES_A_SECOND),
    BYTES_OUT("out-bytes", Unit.BYTES_A_SECOND),
    CONNECTIONS("connections", Unit.COUNT);

    /// Unit of a quota's value.
    public enum Unit {
        MESSAGES_A_SECOND("such as 1000/s"),
        BYTES_A_SECOND("such as 500KB/s, 10MB/s or 16MiB/s (in bytes: Mb would be bits)"),
        COUNT("such as 50");

        private final String examples;

        Unit(String examples) {
            this.examples = examples;
        }
    }

    /// The value that sets no limit, which exempts an entity from the default (`*`) quota.
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final String UNLIMITED_TEXT = "unlimited";
    private static final long MAX = 1_000_000_000_000L;
    private static final Pattern VALUE = Pattern.compile("([^/]*)(/s)?");

    private final String option;
    private final Unit unit;

    QuotaKind(String option, Unit unit) {
        this.option = option;
        this.unit = unit;
    }

    /// Returns the name of the command-line option, without leading dashes.
    public String option() {
        return option;
    }

    /// Returns the quota's key in the replicated settings.
    public String key() {
        return "quota-" + option;
    }

    /// Returns whether the quota is a rate per second rather than a concurrent count.
    public boolean isRate() {
        return unit != Unit.COUNT;
    }

    /// Validates that this quota applies to the scope.
    public Optional<InvalidValue> validateScope(SettingScope scope) {
        boolean isOfProducers = this == MESSAGES_IN || this == BYTES_IN;
        return isOfProducers && scope.kind() == SettingScope.Kind.GROUP
                ? Optional.of(new InvalidValue(
                        "a consumer group does not send messages: limit it with out, out-bytes or connections"))
                : Optional.empty();
    }

    public static Optional<QuotaKind> ofKey(String key) {
        return Arrays.stream(values()).filter(kind -> kind.key().equals(key)).findFirst();
    }

    /// Validates that `parse` accepts a quota value.
    public Optional<InvalidValue> validate(String text) {
        try {
            var _ = parse(text);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(new InvalidValue(String.valueOf(e.getMessage())));
        }
    }

    /// Parses a quota value. Throws `IllegalArgumentException` with the expected form if it is invalid.
    public long parse(String text) {
        if (text.equals(UNLIMITED_TEXT)) return UNLIMITED;
        var parts = VALUE.matcher(text);
        if (!parts.matches() || (parts.group(2) != null && !isRate())) throw unreadable(text);
        if (unit != Unit.BYTES_A_SECOND && !parts.group(1).matches("[0-9]+ *")) throw unreadable(text);
        long value;
        try {
            value = Units.TRAFFIC.parse(parts.group(1));
        } catch (IllegalArgumentException _) {
            throw unreadable(text);
        }
        if (value < 1 || value > MAX) throw unreadable(text);
        return value;
    }

    private IllegalArgumentException unreadable(String text) {
        return new IllegalArgumentException("'" + text + "' is not a valid value for " + key()
                + ": expected a value from 1 to " + MAX + " " + unit.examples + ", or " + UNLIMITED_TEXT);
    }

    public String text(long value) {
        if (value == UNLIMITED) return UNLIMITED_TEXT;
        return switch (unit) {
            case COUNT -> Long.toString(value);
            case MESSAGES_A_SECOND -> value + "/s";
            case BYTES_A_SECOND -> Units.TRAFFIC.format(value) + "/s";
        };
    }
}
