// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import io.trijet.protocol.json.JsonValue.Array;
import io.trijet.protocol.json.JsonValue.Bool;
import io.trijet.protocol.json.JsonValue.Null;
import io.trijet.protocol.json.JsonValue.Numeric;
import io.trijet.protocol.json.JsonValue.Text;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// Conversions from JSON values to Java types, matching RocketMQ's parser (fastjson): clients in other languages rely
/// on them. `name` is used only in error messages.
final class Conversions {
    private Conversions() {}

    static String asText(String name, JsonValue value) {
        return switch (value) {
            case Text text -> text.value();
            case Numeric number -> number.text();
            case Bool flag -> Boolean.toString(flag.value());
            case JsonObject object -> Json.write(object);
            case Array array -> Json.write(array);
            case Null nothing -> throw typeError(name, "text", nothing);
        };
    }

    /// Converts a number or numeric string to a long, dropping any fraction. True is 1; false, null and the empty
    /// string are 0.
    static long asLong(String name, JsonValue value) {
        var text = numberText(name, value);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            double number = asDouble(name, value);
            if (Math.abs(number) < Long.MAX_VALUE) return (long) number;
            throw typeError(name, "a 64-bit number", value);
        }
    }

    static double asDouble(String name, JsonValue value) {
        try {
            return Double.parseDouble(numberText(name, value));
        } catch (NumberFormatException _) {
            throw typeError(name, "a number", value);
        }
    }

    private static String numberText(String name, JsonValue value) {
        return switch (value) {
            case Numeric number -> number.text();
            case Text text -> numberText(text.value());
            case Bool flag -> flag.value() ? "1" : "0";
            case Null _ -> "0";
            case JsonObject object -> throw typeError(name, "a number", object);
            case Array array -> throw typeError(name, "a number", array);
        };
    }

    private static String numberText(String text) {
        return switch (text) {
            case "", "null", "false" -> "0";
            case "true" -> "1";
            default -> text;
        };
    }

    /// Converts a value to a Boolean. Also accepts 1 and 0, Y and N, and strings in any letter case. Null and the
    /// empty string are false.
    static boolean asBool(String name, JsonValue value) {
        return switch (value) {
            case Bool flag -> flag.value();
            case Numeric number -> number.text().equals("1");
            case Null _ -> false;
            case Text(var text) ->
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "1", "y" -> true;
                    case "false", "0", "n", "", "null" -> false;
                    default -> throw typeError(name, "true or false", value);
                };
            case JsonObject object -> throw typeError(name, "true or false", object);
            case Array array -> throw typeError(name, "true or false", array);
        };
    }

    /// Looks up a constant by its ordinal, or by its name in any letter case, with or without underscores. Empty
    /// for a string that matches no constant; a number that is not a valid ordinal is rejected.
    static <E extends Enum<E>> Optional<E> asConstant(String name, JsonValue value, Class<E> type) {
        var constants = type.getEnumConstants();
        if (value instanceof Numeric) {
            long ordinal = asLong(name, value);
            if (ordinal >= 0 && ordinal < constants.length) return Optional.of(constants[(int) ordinal]);
            throw typeError(name, "one of " + Arrays.toString(constants) + " or its zero-based index", value);
        }
        var text = asText(name, value);
        var wanted = lettersOf(text);
        for (int i = 0; i < constants.length; i++) {
            boolean isNamed = lettersOf(constants[i].name()).equals(wanted) || text.matches("[+]?0*" + i);
            if (isNamed) return Optional.of(constants[i]);
        }
        return Optional.empty();
    }

    private static String lettersOf(String name) {
        return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
    }

    static MalformedJsonException typeError(String name, String expected, JsonValue value) {
        var found = Json.write(value);
        return new MalformedJsonException(name + " must be " + expected + ", was "
                + (found.length() > 80 ? found.substring(0, 80) + "..." : found));
    }
}
