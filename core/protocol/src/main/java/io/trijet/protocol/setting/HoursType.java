// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import io.trijet.protocol.text.Units;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A whole number of hours, or none. An attribute has the number, or -1. `subject` names the setting in errors.
record HoursType(String subject) implements AttributeType<Optional<Duration>> {
    private static final String NONE = "-1";
    private static final long MAX_HOURS = 869_999;

    @Override
    public Input input() {
        return new Input.Text("TIME", List.of("30d", DEFAULT));
    }

    @Override
    public String expected() {
        return "a number of hours or days, such as 12h or 30d, or default";
    }

    @Override
    public Optional<Duration> parse(String text) {
        if (text.equals(DEFAULT)) return Optional.empty();
        var error = subject + " must be a whole number of hours, such as 12h or 30d, or 'default'; was '" + text + "'";
        Duration time;
        try {
            time = Units.duration(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(error, e);
        }
        if (time.isZero() || !time.equals(Duration.ofHours(time.toHours()))) throw new IllegalArgumentException(error);
        return Optional.of(time);
    }

    /// Formats the time in hours, and none as an empty string.
    @Override
    public String format(Optional<Duration> value) {
        return value.map(time -> time.toHours() + "h").orElse("");
    }

    @Override
    public boolean isInRange(Optional<Duration> value) {
        return value.isEmpty() || value.get().toHours() <= MAX_HOURS;
    }

    @Override
    public String range() {
        return "at most 99 years";
    }

    @Override
    public String encode(Optional<Duration> value) {
        return value.map(time -> Long.toString(time.toHours())).orElse(NONE);
    }

    /// Reads any number of hours. The result fits a `long` of milliseconds.
    @Override
    public Optional<Duration> decode(String stored, Optional<Duration> fallback) {
        try {
            long hours = Long.parseLong(stored);
            return hours > 0 ? Optional.of(Duration.ofMillis(TimeUnit.HOURS.toMillis(hours))) : Optional.empty();
        } catch (NumberFormatException _) {
            return fallback;
        }
    }

    @Override
    public boolean accepts(String stored) {
        return stored.equals(NONE) || (stored.matches("[1-9][0-9]{0,8}") && Long.parseLong(stored) <= MAX_HOURS);
    }

    @Override
    public String advice() {
        return "use a number of hours, such as 720, or -1";
    }
}
