// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Parser for RocketMQ's JSON dialect. Besides standard JSON it accepts what fastjson accepts from other writers:
/// single-quoted strings, trailing commas, additional escapes, and the NUL that terminates a C string. Recursive to a
/// limited depth; reads each byte once.
final class JsonReader {
    private final byte[] bytes;
    private final int maxValues;
    private int at;
    private int depth;
    private int values;

    JsonReader(byte[] bytes, int maxValues) {
        this.bytes = bytes;
        this.maxValues = maxValues;
    }

    JsonValue readDocument() {
        skipWhitespace();
        var value = readValue();
        skipWhitespace();
        while (at < bytes.length && bytes[at] == 0) at++;
        if (at < bytes.length) throw syntaxError("the end");
        return value;
    }

    private JsonValue readValue() {
        if (++values > maxValues)
            throw new MalformedJsonException("more than " + maxValues + " values in one JSON text");
        return switch (peek()) {
            case '{' -> readObject();
            case '[' -> readArray();
            case '"', '\'' -> new JsonValue.Text(readText());
            case 't' -> readWord("true", new JsonValue.Bool(true));
            case 'f' -> readWord("false", new JsonValue.Bool(false));
            case 'n' -> readWord("null", JsonValue.NULL);
            default -> new JsonValue.Numeric(readNumber());
        };
    }

    private JsonObject readObject() {
        enter();
        var members = new ArrayList<JsonObject.Member>();
        while (!skipIf('}')) {
            var key = readKey();
            expect(':');
            skipWhitespace();
            members.add(new JsonObject.Member(key, readValue()));
            expectCommaOr('}');
        }
        depth--;
        return new JsonObject(members);
    }

    /// Reads a key, which may be a string, a bare number or an object.
    private JsonValue readKey() {
        return switch (readValue()) {
            case JsonValue.Text text -> text;
            case JsonValue.Numeric number -> new JsonValue.Text(number.text());
            case JsonObject object -> object;
            case JsonValue.Array array -> throw invalidKey(array);
            case JsonValue.Bool flag -> throw invalidKey(flag);
            case JsonValue.Null nothing -> throw invalidKey(nothing);
        };
    }

    private static MalformedJsonException invalidKey(JsonValue key) {
        return new MalformedJsonException("a key must be a string, a number or an object, was " + Json.write(key));
    }

    private JsonValue.Array readArray() {
        enter();
        var elements = new ArrayList<JsonValue>();
        while (!skipIf(']')) {
            elements.add(readValue());
            expectCommaOr(']');
        }
        depth--;
        return new JsonValue.Array(elements);
    }

    private void enter() {
        at++;
        if (++depth > Json.MAX_DEPTH)
            throw new MalformedJsonException("nested more than " + Json.MAX_DEPTH + " levels deep at byte " + at);
    }

    private JsonValue readWord(String word, JsonValue value) {
        for (int i = 0; i < word.length(); i++) {
            if (peek() != word.charAt(i)) throw syntaxError(word);
            at++;
        }
        return value;
    }

    private String readNumber() {
        int start = at;
        while (at < bytes.length && isNumberByte(bytes[at])) at++;
        var text = new String(bytes, start, at - start, StandardCharsets.ISO_8859_1);
        try {
            Double.parseDouble(text);
            return text;
        } catch (NumberFormatException e) {
            at = start;
            throw syntaxError("a value");
        }
    }

    private static boolean isNumberByte(byte b) {
        return (b >= '0' && b <= '9') || b == '-' || b == '+' || b == '.' || b == 'e' || b == 'E';
    }

    private String readText() {
        byte quote = bytes[at];
        int start = ++at;
        while (peek() != quote && bytes[at] != '\\') at++;
        if (bytes[at] == quote) return new String(bytes, start, at++ - start, StandardCharsets.UTF_8);
        return readEscapedText(start, quote);
    }

    private String readEscapedText(int start, byte quote) {
        var text = new StringBuilder();
        int run = start;
        while (peek() != quote) {
            if (bytes[at] == '\\') {
                text.append(new String(bytes, run, at - run, StandardCharsets.UTF_8));
                at++;
                text.append(readEscape());
                run = at;
            } else {
                at++;
            }
        }
        text.append(new String(bytes, run, at - run, StandardCharsets.UTF_8));
        at++;
        return text.toString();
    }

    private char readEscape() {
        int escape = peek();
        at++;
        return switch (escape) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'v' -> '\u000b';
            case '0', '1', '2', '3', '4', '5', '6', '7' -> (char) (escape - '0');
            case '"', '\'', '\\', '/', '#', '&', '[', ']', '@', '(', ')', '_', ',', '~', ' ', '.' -> (char) escape;
            case 'u' -> readHex(4);
            case 'x' -> readHex(2);
            default -> throw syntaxError("an escape");
        };
    }

    private char readHex(int digits) {
        int value = 0;
        for (int i = 0; i < digits; i++) {
            int digit = Character.digit(peek(), 16);
            if (digit < 0) throw syntaxError("a hexadecimal digit");
            value = value << 4 | digit;
            at++;
        }
        return (char) value;
    }

    private void expect(char wanted) {
        if (!skipIf(wanted)) throw syntaxError("'" + wanted + "'");
    }

    private void expectCommaOr(char end) {
        skipWhitespace();
        if (peek() != end) expect(',');
    }

    private boolean skipIf(char wanted) {
        skipWhitespace();
        if (peek() != wanted) return false;
        at++;
        return true;
    }

    private void skipWhitespace() {
        while (at < bytes.length && (bytes[at] == ' ' || bytes[at] == '\n' || bytes[at] == '\r' || bytes[at] == '\t'))
            at++;
    }

    private int peek() {
        if (at >= bytes.length) throw new MalformedJsonException("the JSON text ends unexpectedly at byte " + at);
        return bytes[at] & 0xff;
    }

    private MalformedJsonException syntaxError(String expected) {
        var found = at < bytes.length ? "'" + (char) (bytes[at] & 0xff) + "'" : "the end";
        return new MalformedJsonException("expected " + expected + " at byte " + at + ", found " + found);
    }
}
