// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Writes JSON without whitespace and with all control characters escaped.
final class JsonWriter {
    /// The size of the chunks in which long output is kept. Growing and encoding a single buffer would take up to
    /// four times the output's size.
    private static final int PIECE_CHARS = 64 << 10;

    private final List<byte[]> pieces = new ArrayList<>();
    private final StringBuilder out = new StringBuilder();
    private long pieceBytes;

    void write(JsonValue value) {
        if (out.length() >= PIECE_CHARS) {
            pieces.add(lastPiece());
            pieceBytes += pieces.getLast().length;
            out.setLength(0);
        }
        switch (value) {
            case JsonObject object -> writeObject(object.members());
            case JsonValue.Array array -> writeArray(array.values());
            case JsonValue.Text text -> writeText(text.value());
            case JsonValue.Numeric number -> out.append(number.text());
            case JsonValue.Bool flag -> out.append(flag.value());
            case JsonValue.Null nothing -> out.append("null");
        }
    }

    private void writeMember(JsonObject.Member member) {
        write(member.key());
        out.append(':');
        write(member.value());
    }

    void punctuate(String punctuation) {
        out.append(punctuation);
    }

    /// Returns a lower bound on the output's size, which counts the latest characters as one byte each.
    long minBytes() {
        return pieceBytes + out.length();
    }

    MemorySegment toSegment() {
        return MemorySegment.ofArray(bytes());
    }

    @Override
    public String toString() {
        return pieces.isEmpty() ? out.toString() : new String(bytes(), StandardCharsets.UTF_8);
    }

    private byte[] lastPiece() {
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private byte[] bytes() {
        var last = lastPiece();
        if (pieces.isEmpty()) return last;
        var whole = ByteBuffer.allocate(
                pieces.stream().mapToInt(piece -> piece.length).sum() + last.length);
        pieces.forEach(whole::put);
        return whole.put(last).array();
    }

    private void writeObject(Iterable<JsonObject.Member> members) {
        out.append('{');
        boolean first = true;
        for (var member : members) {
            if (!first) out.append(',');
            first = false;
            writeMember(member);
        }
        out.append('}');
    }

    private void writeArray(Iterable<JsonValue> values) {
        out.append('[');
        boolean first = true;
        for (var value : values) {
            if (!first) out.append(',');
            first = false;
            write(value);
        }
        out.append(']');
    }

    private void writeText(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (c < 0x20) out.append("\\u").append(HexFormat.of().toHexDigits(c));
                    else out.append(c);
                }
            }
        }
        out.append('"');
    }
}
