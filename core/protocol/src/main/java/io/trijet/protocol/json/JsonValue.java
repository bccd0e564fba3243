// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A value of RocketMQ's JSON. Unlike in JSON, a member's key may be an object (fastjson).
public sealed interface JsonValue
        permits JsonObject, JsonValue.Array, JsonValue.Text, JsonValue.Numeric, JsonValue.Bool, JsonValue.Null {
    Null NULL = new Null();

    record Array(List<JsonValue> values) implements JsonValue {
        public Array {
            values = MappedList.immutable(values);
        }

        public static Array of(List<? extends JsonValue> values) {
            return new Array(List.copyOf(values));
        }

        /// Creates an array whose elements are converted only as they are written.
        public static <T> Array of(List<T> elements, Function<T, JsonValue> write) {
            return new Array(new MappedList<>(elements, write));
        }

        public static Array ofTexts(Iterable<String> texts) {
            var values = new ArrayList<JsonValue>();
            texts.forEach(text -> values.add(new Text(text)));
            return new Array(values);
        }
    }

    record Text(String value) implements JsonValue {}

    /// A number as it was written; the caller decides whether it is a long or a double.
    record Numeric(String text) implements JsonValue {
        public static Numeric of(long value) {
            return new Numeric(Long.toString(value));
        }

        /// Creates a number. NaN and infinity, which JSON cannot represent, become 0.
        public static Numeric of(double value) {
            return new Numeric(Double.isFinite(value) ? Double.toString(value) : "0.0");
        }
    }

    record Bool(boolean value) implements JsonValue {}

    record Null() implements JsonValue {}
}
