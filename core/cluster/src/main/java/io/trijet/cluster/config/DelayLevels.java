// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The table of delay levels and their delays. The first level is 1 (RocketMQ: `messageDelayLevel`).
public record DelayLevels(List<Duration> delays) {
    private static final int MAX_LEVELS = 1000;
    private static final List<Unit> UNITS = List.of(
            new Unit('d', Duration.ofDays(1)),
            new Unit('h', Duration.ofHours(1)),
            new Unit('m', Duration.ofMinutes(1)),
            new Unit('s', Duration.ofSeconds(1)));

    /// RocketMQ's default levels. Must be declared after `UNITS`, which `parse` uses.
    public static final DelayLevels DEFAULT = parse("1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h");

    private record Unit(char letter, Duration length) {}

    public DelayLevels {
        delays = List.copyOf(delays);
        if (delays.isEmpty() || delays.size() > MAX_LEVELS)
            throw new IllegalArgumentException("expected 1 to " + MAX_LEVELS + " delay levels, was " + delays.size());
        for (var delay : delays)
            if (delay.isNegative() || delay.isZero() || delay.compareTo(DelayLimits.LONGEST) > 0)
                throw new IllegalArgumentException("a delay level must be above 0 and at most "
                        + DelayLimits.LONGEST.toDays() + "d, was " + delay);
    }

    /// Parses a list such as `1s 5s 10m 2h 1d`, with a number and a unit for each level.
    public static DelayLevels parse(String text) {
        var delays = new ArrayList<Duration>();
        for (var part : text.strip().split("\\s+", -1)) delays.add(delay(part));
        return new DelayLevels(delays);
    }

    private static Duration delay(String text) {
        var unit = text.isEmpty() ? Optional.<Unit>empty() : unit(text.charAt(text.length() - 1));
        if (unit.isEmpty() || !text.matches("[0-9]{1,9}."))
            throw new IllegalArgumentException("expected delays such as 1s 5m 2h 1d, was '" + text + "'");
        return unit.get().length.multipliedBy(Long.parseLong(text.substring(0, text.length() - 1)));
    }

    private static Optional<Unit> unit(char letter) {
        return UNITS.stream().filter(unit -> unit.letter == letter).findFirst();
    }

    /// Returns the delay of a level. A level above the highest one gets the highest level's delay.
    public Duration of(int level) {
        return delays.get(clamp(level) - 1);
    }

    public int clamp(int level) {
        return Math.clamp(level, 1, delays.size());
    }

    /// Returns the levels in the format that `parse` accepts.
    @Override
    public String toString() {
        return delays.stream().map(DelayLevels::text).collect(Collectors.joining(" "));
    }

    private static String text(Duration delay) {
        for (var unit : UNITS)
            if (delay.toSeconds() % unit.length.toSeconds() == 0)
                return delay.toSeconds() / unit.length.toSeconds() + String.valueOf(unit.letter);
        throw new AssertionError("not whole seconds: " + delay);
    }
}
