// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.text.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Converters for options with a time or a size, in the grammar of the configuration file (`Units`).
///
/// An option that accepts a bare number for compatibility keeps that number's unit. Other options require a unit.
final class UnitOptions {
    private UnitOptions() {}

    /// A time with its unit.
    static final class Time implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, Units::duration);
        }
    }

    /// A time, or a number of seconds.
    static final class TimeOrSeconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, time -> Units.duration(time, ChronoUnit.SECONDS));
        }
    }

    /// A time, or a number of milliseconds.
    static final class TimeOrMillis implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, time -> Units.duration(time, ChronoUnit.MILLIS));
        }
    }

    /// Bytes per second, with or without `/s`.
    static final class ByteRate implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(text, rate -> Units.bytes(rate.replaceFirst("/s$", "")));
        }
    }

    /// The library prints other exceptions with the name of their class.
    static <T> T converted(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage() + ", was '" + text + "'");
        }
    }
}
