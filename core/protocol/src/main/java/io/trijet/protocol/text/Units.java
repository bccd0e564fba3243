// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The one parser and printer of numbers with units: `2500ms`, `72h`, `64MiB`, `10MB`. Immutable.
public final class Units {
    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,15})(?:\\.(\\d{1,3}))?\\s*([A-Za-z]*)");
    /// Matches units that conventionally mean bits, such as `Mb` or `kbps`. It excludes lower-case `mb` and `kb`,
    /// which people commonly write for bytes.
    private static final Pattern BITS = Pattern.compile("[KMGT]b|(?i)[kmgt]i?(bits?|bps)");

    public static final Units MILLIS = new Units(
            "a duration such as 500ms, 2.5s, 10m, 72h or 3d",
            new Unit("d", 86_400_000),
            new Unit("h", 3_600_000),
            new Unit("m", 60_000),
            new Unit("s", 1_000),
            new Unit("ms", 1));

    private static final List<Unit> BINARY = List.of(
            new Unit("TiB", 1L << 40), new Unit("GiB", 1L << 30), new Unit("MiB", 1L << 20), new Unit("KiB", 1L << 10));
    private static final List<Unit> DECIMAL =
            List.of(new Unit("GB", 1_000_000_000), new Unit("MB", 1_000_000), new Unit("KB", 1_000));
    /// Size units that are parsed but never printed. A single letter is a power of two, as in the JVM's options.
    private static final List<Unit> OTHER_SIZES = List.of(
            new Unit("TB", 1_000_000_000_000L),
            new Unit("Ti", 1L << 40),
            new Unit("Gi", 1L << 30),
            new Unit("Mi", 1L << 20),
            new Unit("Ki", 1L << 10),
            new Unit("T", 1L << 40),
            new Unit("G", 1L << 30),
            new Unit("M", 1L << 20),
            new Unit("K", 1L << 10),
            new Unit("B", 1),
            new Unit("", 1));

    public static final Units BYTES = sizes(BINARY, List.of(new Unit("", 1)), DECIMAL);

    /// The units for network traffic. Accepts the same input as `BYTES`, but prefers decimal units such as `MB` for
    /// output.
    public static final Units TRAFFIC = sizes(DECIMAL, BINARY, List.of(new Unit("B", 1)));

    private record Unit(String name, long factor) {}

    private final String expected;
    private final List<Unit> units;

    private Units(String expected, Unit... units) {
        this.expected = expected;
        this.units = List.of(units);
    }

    /// Creates a parser of sizes. `format` prefers the units in the order given.
    private static Units sizes(List<Unit> first, List<Unit> second, List<Unit> third) {
        return new Units(
                "a size such as 4096, 64KiB, 500MB or 1.5GiB",
                Stream.of(first, second, third, OTHER_SIZES)
                        .flatMap(List::stream)
                        .toArray(Unit[]::new));
    }

    /// Parses a duration, using `bareUnit` if the text has no unit. For example, with seconds as that unit, `5`
    /// means `5s`.
    public static Duration duration(String text, ChronoUnit bareUnit) {
        return text.strip().matches("[0-9]{1,12}")
                ? Duration.of(Long.parseLong(text.strip()), bareUnit)
                : duration(text);
    }

    public static Duration duration(String text) {
        return Duration.ofMillis(MILLIS.parse(text));
    }

    public static long bytes(String text) {
        return BYTES.parse(text);
    }

    /// Parses a number with up to three decimals and a case-insensitive unit. Throws `IllegalArgumentException`
    /// with the expected form if it is invalid.
    public long parse(String text) {
        var parts = NUMBER_AND_UNIT.matcher(text.strip());
        boolean isNumber = parts.matches();
        if (isNumber && BITS.matcher(parts.group(3)).matches())
            throw new IllegalArgumentException(
                    "'" + parts.group(3) + "' means bits, and sizes count bytes; expected " + expected);
        long factor = units.stream()
                .filter(unit -> isNumber && unit.name.equalsIgnoreCase(parts.group(3)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected " + expected))
                .factor;
        try {
            long whole = Math.multiplyExact(Long.parseLong(parts.group(1)), factor);
            var decimals = parts.group(2);
            if (decimals == null) return whole;
            return Math.addExact(whole, Long.parseLong(decimals) * factor / (long) Math.pow(10, decimals.length()));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("too large; expected " + expected, e);
        }
    }

    /// Formats the amount in the first unit that divides it evenly.
    public String format(long amount) {
        var unit = units.stream()
                .filter(each -> amount % each.factor == 0)
                .findFirst()
                .orElseThrow();
        return amount / unit.factor + unit.name;
    }
}
