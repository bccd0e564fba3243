// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;

/// Reads and writes JSON as RocketMQ's fastjson does: it also accepts bare numbers and objects as keys, and
/// writes keys as objects where RocketMQ expects that.
public final class Json {
    /// Maximum nesting of objects and arrays.
    public static final int MAX_DEPTH = 32;
    /// Maximum size of a text in bytes.
    public static final int MAX_BYTES = 4 << 20;
    /// Maximum number of values (keys too) in a text, which limits the memory that a small hostile text can
    /// use.
    public static final int MAX_VALUES = 1 << 18;

    /// Maximum size of a response that a tool reads: that of a frame.
    static final int MAX_RESPONSE_BYTES = 16 << 20;
    /// Maximum number of values in such a response.
    static final int MAX_RESPONSE_VALUES = 1 << 21;

    private Json() {}

    /// Parses a text within the limits. Only whitespace may follow the value.
    public static JsonValue read(MemorySegment utf8) {
        return read(utf8, MAX_BYTES, MAX_VALUES);
    }

    /// Parses a response that may fill a frame. The result can take ten times the text's size, so a node must not call
    /// this: its memory budget has no room for that.
    public static JsonValue readResponse(MemorySegment utf8) {
        return read(utf8, MAX_RESPONSE_BYTES, MAX_RESPONSE_VALUES);
    }

    private static JsonValue read(MemorySegment utf8, int maxBytes, int maxValues) {
        if (utf8.byteSize() > maxBytes)
            throw new MalformedJsonException(
                    "the JSON text has " + utf8.byteSize() + " bytes; at most " + maxBytes + " are accepted");
        var bytes = new byte[(int) utf8.byteSize()];
        MemorySegment.copy(utf8, 0, MemorySegment.ofArray(bytes), 0, bytes.length);
        return new JsonReader(bytes, maxValues).readDocument();
    }

    public static JsonValue read(String text) {
        return read(MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Parses a text that must be an object.
    public static JsonObject readObject(MemorySegment utf8) {
        return JsonObject.asObject("the body", read(utf8));
    }

    public static String write(JsonValue value) {
        var writer = new JsonWriter();
        writer.write(value);
        return writer.toString();
    }

    public static MemorySegment writeBytes(JsonValue value) {
        var writer = new JsonWriter();
        writer.write(value);
        return writer.toSegment();
    }
}
