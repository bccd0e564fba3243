// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.sample;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.sample.SampleFrames.Sample;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The ways to make one part of a request take about `bytes` on the wire: a longer text, a longer list, or something
/// that the node does not read. Every way follows from the request's own structure.
///
/// `mark` ends each longer text, so that requests with different marks share nothing.
public record Inflation(int bytes, String mark) {
    /// The fields whose text is a list, with their separators.
    private static final Map<String, String> SEPARATORS =
            Map.of("subscription", "||", "exp", "||", "expression", "||", "subString", "||", "topicList", ";");

    /// One way to inflate a request. `name` is the path of the part that grows. A list takes many times
    /// its size once it is decoded.
    public record Way<T>(String name, boolean isList, Function<Inflation, T> request) {
        private <U> Way<U> within(String parent, Function<T, U> whole) {
            return new Way<>(parent + name, isList, request.andThen(whole));
        }
    }

    public static List<Way<Sample>> ways(Sample sample) {
        var ways = new ArrayList<Way<Sample>>();
        ways.add(new Way<>("an unknown field", false, by -> sample.with("unknown", by.text("", ""))));
        sample.fields().forEach((name, value) -> {
            if (!value.matches("\\d+"))
                ways.add(new Way<>(name, isList(name), by -> sample.with(name, by.text(name, value))));
        });
        if (!sample.body().startsWith("{"))
            ways.add(new Way<>("the body", false, by -> sample.withBody(by.text("", sample.body()))));
        else
            for (var way :
                    ways("", Json.read(MemorySegment.ofArray(sample.body().getBytes(StandardCharsets.UTF_8)))))
                ways.add(way.within("body", json -> sample.withBody(SampleFrames.text(json))));
        return ways;
    }

    private static List<Way<JsonValue>> ways(String name, JsonValue value) {
        var ways = new ArrayList<Way<JsonValue>>();
        switch (value) {
            case JsonValue.Text(var text) ->
                ways.add(new Way<>("", isList(name), by -> new JsonValue.Text(by.text(name, text))));
            case JsonValue.Array(var values) -> {
                if (values.isEmpty()) break;
                ways.add(new Way<>("[]", true, by -> by.array(values.getFirst())));
                for (var way : ways(name, values.getFirst()))
                    ways.add(way.within("[0]", element -> new JsonValue.Array(List.of(element))));
            }
            case JsonObject(var members) -> {
                for (var member : members) {
                    var key = JsonObject.asText("a key", member.key());
                    for (var way : ways(key, member.value()))
                        ways.add(way.within("." + key, other -> replaced(members, member, other)));
                }
            }
            case JsonValue.Numeric _ -> ways.add(new Way<>(" as a list", true, by -> by.array(value)));
            case JsonValue.Bool _, JsonValue.Null _ -> {}
        }
        return ways;
    }

    private static JsonValue replaced(List<JsonObject.Member> members, JsonObject.Member old, JsonValue value) {
        var changed = new ArrayList<>(members);
        changed.set(members.indexOf(old), new JsonObject.Member(old.key(), value));
        return new JsonObject(changed);
    }

    public static List<Way<Message>> ways(Message message) {
        var ways = new ArrayList<Way<Message>>();
        message.getAllFields().forEach((field, value) -> {
            var first = value instanceof List<?> elements ? elements.getFirst() : value;
            UnaryOperator<Object> wrap = one -> field.isRepeated() ? List.of(one) : one;
            Function<Object, Message> with =
                    other -> message.toBuilder().setField(field, other).build();
            var name = "." + field.getName();
            if (field.isRepeated()) ways.add(new Way<>(name + "[]", true, by -> with.apply(by.list(field, first))));
            switch (first) {
                case String text ->
                    ways.add(new Way<>(
                            name,
                            isList(field.getName()),
                            by -> with.apply(wrap.apply(by.text(name(field, message), text)))));
                case ByteString _ ->
                    ways.add(new Way<>(name, false, by -> with.apply(ByteString.copyFromUtf8(by.text("", "")))));
                case Message part -> {
                    for (var way : ways(part)) ways.add(way.within(name, other -> with.apply(wrap.apply(other))));
                }
                default -> {}
            }
        });
        return ways;
    }

    /// Returns the name under which remoting requests have the same text.
    private static String name(FieldDescriptor field, Message message) {
        return message.getDescriptorForType().getName().equals("Resource") ? "topic" : field.getName();
    }

    /// Returns a long value for a field, in the field's syntax. A topic becomes a retry topic, because those need not
    /// exist.
    private String text(String field, String usual) {
        var separator = SEPARATORS.get(field);
        if (separator != null) return joined(usual, separator);
        return switch (field) {
            case "properties", "i" -> usual + "long\1" + text("", "") + "\2";
            case "topic", "b" -> Names.retryTopic(text("", usual));
            default -> usual + "x".repeat(bytes) + mark;
        };
    }

    private static boolean isList(String field) {
        return SEPARATORS.containsKey(field);
    }

    private String joined(String first, String separator) {
        var text = new StringBuilder(first);
        for (int i = 0; text.length() < bytes; i++) text.append(separator).append(Integer.toString(i, 36));
        return text.append(separator).append(mark).toString();
    }

    /// Repeats an element. Texts differ, so that a set keeps them all.
    private JsonValue array(JsonValue element) {
        int count = bytes / (1 + SampleFrames.text(element).length());
        if (!(element instanceof JsonValue.Text)) return new JsonValue.Array(Collections.nCopies(count, element));
        return JsonValue.Array.ofTexts(
                IntStream.range(0, count).mapToObj(i -> Integer.toString(i, 36)).toList());
    }

    /// Repeats an element. Where one is valid without content, it is empty, which is smallest on the wire.
    private List<Object> list(FieldDescriptor field, Object element) {
        if (!(element instanceof Message part)) return Collections.nCopies(bytes / 4, element);
        boolean isPlain = part.getAllFields().size() <= 2 && !field.getName().equals("entries");
        return isPlain && !field.isMapField()
                ? Collections.nCopies(bytes / 4, part.getDefaultInstanceForType())
                : Collections.nCopies(bytes / part.getSerializedSize(), part);
    }
}
