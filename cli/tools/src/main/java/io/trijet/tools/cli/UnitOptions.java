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

    /// Parses a duration, which must have a unit.
    static final class Time implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, Units::duration);
        }
    }

    /// Parses a duration; a bare number means seconds.
    static final class TimeOrSeconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, time -> Units.duration(time, ChronoUnit.SECONDS));
        }
    }

    /// Parses a duration; a bare number means milliseconds.
    static final class TimeOrMillis implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return converted(text, time -> Units.duration(time, ChronoUnit.MILLIS));
        }
    }

    /// Parses a rate in bytes per second, with or without `/s`.
    static final class ByteRate implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(text, rate -> Units.bytes(rate.replaceFirst("/s$", "")));
        }
    }

    /// Parses an option's value. Converts errors to `TypeConversionException`, because picocli prints other
    /// exceptions with their class name.
    static <T> T converted(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage() + ", was '" + text + "'");
        }
    }
}
