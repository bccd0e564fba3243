// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A JSON object. Preserves the order of its members; if a name is repeated, the last member wins.
///
/// Typed access accepts what RocketMQ's parser accepts (fastjson): an absent member has the default value, and
/// `Conversions` defines how values are coerced. A value that cannot be converted throws a `MalformedJsonException`
/// that names the member.
public record JsonObject(List<Member> members) implements JsonValue {
    /// One member. `key` is a `Text` (numeric keys too), or an object.
    public record Member(JsonValue key, JsonValue value) {}

    public JsonObject {
        members = MappedList.immutable(members);
    }

    /// Creates an object with one member per entry. Members are built lazily, so the entries must be immutable.
    public static <T> JsonObject of(Collection<T> entries, Function<T, JsonValue> key, Function<T, JsonValue> value) {
        return new JsonObject(new MappedList<>(entries, entry -> new Member(key.apply(entry), value.apply(entry))));
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Returns the member's value, or empty if it is absent or null.
    public Optional<JsonValue> get(String name) {
        return Optional.ofNullable(find(name));
    }

    public Optional<String> text(String name) {
        return get(name).map(value -> asText(name, value));
    }

    public String text(String name, String otherwise) {
        return text(name).orElse(otherwise);
    }

    public String requiredText(String name) {
        return text(name).orElseThrow(() -> new MalformedJsonException(name + " is missing"));
    }

    public long number(String name, long otherwise) {
        var value = findWithNull(name);
        return value == null ? otherwise : Conversions.asLong(name, value);
    }

    public int integer(String name, int otherwise) {
        long value = number(name, otherwise);
        if (value != (int) value) throw new MalformedJsonException(name + " does not fit in 32 bits: " + value);
        return (int) value;
    }

    public double decimal(String name, double otherwise) {
        var value = findWithNull(name);
        return value == null ? otherwise : Conversions.asDouble(name, value);
    }

    public boolean bool(String name, boolean otherwise) {
        var value = findWithNull(name);
        return value == null ? otherwise : Conversions.asBool(name, value);
    }

    /// Returns the enum constant whose name or ordinal the member holds, or `otherwise` if the member is absent or
    /// the name is unknown.
    public <E extends Enum<E>> E constant(String name, E otherwise) {
        return get(name)
                .flatMap(value -> Conversions.asConstant(name, value, otherwise.getDeclaringClass()))
                .orElse(otherwise);
    }

    /// Returns an object member as a map of strings, omitting null values. The map is empty if the member is absent
    /// or null.
    public SortedMap<String, String> table(String name) {
        var table = new TreeMap<String, String>();
        for (var member : object(name).map(JsonObject::members).orElse(List.of()))
            if (!(member.value() instanceof Null)) table.put(asText(name, member.key()), asText(name, member.value()));
        return table;
    }

    /// Returns the non-null elements of an array member. A single value counts as a one-element array, and an empty
    /// string as an empty array.
    public List<JsonValue> array(String name) {
        return switch (find(name)) {
            case null -> List.of();
            case Array array ->
                array.values().stream()
                        .filter(value -> !(value instanceof Null))
                        .toList();
            case Text(var text) when text.isEmpty() -> List.of();
            case JsonValue single -> List.of(single);
        };
    }

    /// Returns the elements of an array member, each converted by `read`.
    public <T> List<T> list(String name, Function<JsonValue, T> read) {
        return array(name).stream().map(read).toList();
    }

    public List<String> texts(String name) {
        return list(name, value -> asText(name, value));
    }

    public List<JsonObject> objects(String name) {
        return list(name, value -> asObject(name, value));
    }

    /// Returns the values of a nested object, each converted by `read`. The list is empty if the object is absent
    /// or null.
    public <T> List<T> values(String name, Function<JsonValue, T> read) {
        return object(name).stream()
                .flatMap(object -> object.members().stream())
                .map(member -> read.apply(member.value()))
                .toList();
    }

    /// Returns the member's value as an object, or empty if it is absent, null or an empty string.
    public Optional<JsonObject> object(String name) {
        return get(name)
                .filter(value -> !(value instanceof Text(var text) && text.isEmpty()))
                .map(value -> asObject(name, value));
    }

    /// Casts the value to an object. `name` is used in the error message.
    public static JsonObject asObject(String name, JsonValue value) {
        if (value instanceof JsonObject object) return object;
        throw Conversions.typeError(name, "an object", value);
    }

    /// Returns a string value as it is, and any other value as its JSON text.
    public static String asText(String name, JsonValue value) {
        return Conversions.asText(name, value);
    }

    public static long asLong(String name, JsonValue value) {
        return Conversions.asLong(name, value);
    }

    private @Nullable JsonValue find(String name) {
        var value = findWithNull(name);
        return value instanceof Null ? null : value;
    }

    private @Nullable JsonValue findWithNull(String name) {
        for (int i = members.size() - 1; i >= 0; i--) {
            var member = members.get(i);
            if (member.key() instanceof Text key && key.value().equals(name)) return member.value();
        }
        return null;
    }

    /// Collects members in order.
    public static final class Builder {
        private final ArrayList<Member> members = new ArrayList<>();

        public Builder put(JsonValue key, JsonValue value) {
            members.add(new Member(key, value));
            return this;
        }

        public Builder put(String name, JsonValue value) {
            return put(new Text(name), value);
        }

        public Builder put(String name, String value) {
            return put(name, new Text(value));
        }

        public Builder put(String name, long value) {
            return put(name, Numeric.of(value));
        }

        public Builder put(String name, double value) {
            return put(name, Numeric.of(value));
        }

        public Builder put(String name, boolean value) {
            return put(name, new Bool(value));
        }

        /// Adds an array member. `write` converts the elements lazily, so they must be immutable.
        public <T> Builder put(String name, Collection<T> elements, Function<? super T, ? extends JsonValue> write) {
            return put(name, new Array(new MappedList<>(elements, write)));
        }

        /// Adds a map of strings as an object member.
        public Builder put(String name, Map<String, String> table) {
            var object = builder();
            table.forEach(object::put);
            return put(name, object.build());
        }

        /// Adds a string member if the value is present.
        public Builder putIfPresent(String name, Optional<String> value) {
            return value.isPresent() ? put(name, value.get()) : this;
        }

        public JsonObject build() {
            return new JsonObject(members);
        }
    }
}
