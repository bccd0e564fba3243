// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;
import io.trijet.protocol.text.ByteSearch;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Parses a JSON header in a single pass. Owned by its caller, which may reuse it.
final class JsonHeaderReader {
    private static final int MAX_DEPTH = 8;

    /// The buffer in which fields and remark are collected before they are copied.
    private final ByteSink block = new ByteSink(0);

    private byte[] header = {};
    private int end;
    private Limits limits = Limits.DEFAULT;
    private int at;
    private int depth;

    private int code;
    private boolean hasCode;
    private Language language = Language.OTHER;
    private int version;
    private int opaque;
    private int flag;
    private boolean isHeadOnly;
    private @Nullable String remark;
    private Fields fields = Fields.NONE;

    /// Starts on the header in the first `length` bytes, and forgets the previous one.
    JsonHeaderReader begin(byte[] bytes, int length, Limits headerLimits) {
        header = bytes;
        end = length;
        limits = headerLimits;
        at = 0;
        depth = 0;
        hasCode = false;
        language = Language.OTHER;
        version = 0;
        opaque = 0;
        flag = 0;
        isHeadOnly = false;
        remark = null;
        fields = Fields.NONE;
        return this;
    }

    Frame read(MemorySegment body) throws MalformedFrameException {
        expect('{');
        if (!skipIf('}')) {
            do {
                readMember();
            } while (skipIf(','));
            expect('}');
        }
        skipWhitespace();
        if (at < end) throw syntaxError("the end of the header");
        if (!hasCode) throw new MalformedFrameException("the header has no code");
        return new Frame(HeaderEncoding.JSON, code, language, version, opaque, flag, remark, fields, body);
    }

    /// Parses the header, skipping its remark and fields.
    Frame readHead() throws MalformedFrameException {
        isHeadOnly = true;
        return read(Response.NO_BODY);
    }

    private void readMember() throws MalformedFrameException {
        skipWhitespace();
        int nameAt = at + 1;
        skipText();
        int nameLength = at - 1 - nameAt;
        expect(':');
        skipWhitespace();
        if (isName("code", nameAt, nameLength)) {
            code = readInt();
            hasCode = true;
        } else if (isName("opaque", nameAt, nameLength)) opaque = readInt();
        else if (isName("flag", nameAt, nameLength)) flag = readInt();
        else if (isName("version", nameAt, nameLength)) version = readInt();
        else if (isName("language", nameAt, nameLength)) language = readLanguage();
        else if (isHeadOnly) skipValue();
        else if (isName("extFields", nameAt, nameLength)) fields = readFields();
        else if (isName("remark", nameAt, nameLength)) remark = readRemark();
        else skipValue();
    }

    private boolean isName(String ascii, int from, int length) {
        if (length != ascii.length()) return false;
        for (int i = 0; i < length; i++) if (header[from + i] != ascii.charAt(i)) return false;
        return true;
    }

    private int readInt() throws MalformedFrameException {
        boolean quoted = skipIfHere('"');
        boolean negative = skipIfHere('-');
        int start = at;
        long value = 0;
        while (at < end && header[at] >= '0' && header[at] <= '9' && at - start <= 10)
            value = value * 10 + header[at++] - '0';
        value = negative ? -value : value;
        if (at == start || value != (int) value) throw syntaxError("a 32-bit number");
        if (quoted) expect('"');
        return (int) value;
    }

    private Language readLanguage() throws MalformedFrameException {
        if (peek() != '"') {
            skipValue();
            return Language.OTHER;
        }
        int from = at + 1;
        skipText();
        for (var candidate : Language.all()) if (isName(candidate.name(), from, at - 1 - from)) return candidate;
        return Language.OTHER;
    }

    private @Nullable String readRemark() throws MalformedFrameException {
        if (peek() != '"') {
            skipValue();
            return null;
        }
        block.clear();
        readText(block);
        return new String(block.bytes(), 0, block.size(), StandardCharsets.UTF_8);
    }

    private Fields readFields() throws MalformedFrameException {
        if (peek() != '{') {
            skipValue();
            return Fields.NONE;
        }
        at++;
        block.clear();
        // The binary form rarely needs more space: its length prefixes replace the quotes, colon and comma.
        block.reserve(end - at + 16);
        int count = 0;
        if (skipIf('}')) return Fields.NONE;
        do {
            if (count++ == limits.headerFields())
                throw new MalformedFrameException("more than " + limits.headerFields() + " header fields");
            readField();
        } while (skipIf(','));
        expect('}');
        return Fields.ofChecked(block.toArray(), 0, block.size());
    }

    private void readField() throws MalformedFrameException {
        int start = block.size();
        block.putShort(0);
        skipWhitespace();
        readText(block);
        int nameLength = block.size() - start - 2;
        if (nameLength > Short.MAX_VALUE)
            throw new MalformedFrameException("a field name of " + nameLength + " bytes is too long");
        block.setShort(start, nameLength);
        expect(':');
        skipWhitespace();
        int valueAt = block.size();
        block.putInt(0);
        if (readFieldValue()) block.setInt(valueAt, block.size() - valueAt - 4);
        else block.truncate(start);
    }

    /// Appends a field's value to `block`. Returns false for JSON null, which counts as an absent field.
    private boolean readFieldValue() throws MalformedFrameException {
        switch (peek()) {
            case '"' -> readText(block);
            case '{', '[' -> throw syntaxError("text as the value of a field");
            default -> {
                int from = at;
                skipWord();
                if (isName("null", from, at - from)) return false;
                block.put(header, from, at - from);
            }
        }
        return true;
    }

    private void readText(ByteSink text) throws MalformedFrameException {
        expectHere('"');
        while (true) {
            at = text.putUntilEither(header, at, end, (byte) '"', (byte) '\\');
            if (at == end) throw unexpectedEnd();
            if (header[at++] == '"') return;
            readEscape(text);
        }
    }

    /// Skips to the next quote or backslash.
    private void skipPlain() throws MalformedFrameException {
        at = ByteSearch.indexOfEither(header, at, end, (byte) '"', (byte) '\\');
        if (at == end) throw unexpectedEnd();
    }

    private void readEscape(ByteSink text) throws MalformedFrameException {
        int escape = peek();
        at++;
        switch (escape) {
            case 'u' -> readUnicode(text);
            case 'x' -> text.putCodePoint(readHex(2));
            case 'n' -> text.put((byte) '\n');
            case 't' -> text.put((byte) '\t');
            case 'r' -> text.put((byte) '\r');
            case 'b' -> text.put((byte) '\b');
            case 'f' -> text.put((byte) '\f');
            case '"', '\\', '/' -> text.put((byte) escape);
            default -> throw syntaxError("an escape");
        }
    }

    private void readUnicode(ByteSink text) throws MalformedFrameException {
        char first = (char) readHex(4);
        boolean pairFollows =
                Character.isHighSurrogate(first) && at + 1 < end && header[at] == '\\' && header[at + 1] == 'u';
        if (!pairFollows) {
            text.putCodePoint(Character.isSurrogate(first) ? '?' : first);
            return;
        }
        at += 2;
        char second = (char) readHex(4);
        text.putCodePoint(Character.isLowSurrogate(second) ? Character.toCodePoint(first, second) : '?');
    }

    private int readHex(int digits) throws MalformedFrameException {
        int value = 0;
        for (int i = 0; i < digits; i++, at++) {
            int digit = peek();
            if (!HexFormat.isHexDigit(digit)) throw syntaxError("a hexadecimal digit");
            value = value << 4 | HexFormat.fromHexDigit(digit);
        }
        return value;
    }

    // ---- skipping unknown members

    private void skipValue() throws MalformedFrameException {
        switch (peek()) {
            case '"' -> skipText();
            case '{' -> skipNested('}');
            case '[' -> skipNested(']');
            default -> skipWord();
        }
    }

    private void skipNested(char close) throws MalformedFrameException {
        at++;
        if (++depth > MAX_DEPTH)
            throw new MalformedFrameException("the header is nested more than " + MAX_DEPTH + " levels deep");
        if (!skipIf(close)) {
            do {
                skipWhitespace();
                skipValue();
                if (close == '}') {
                    expect(':');
                    skipWhitespace();
                    skipValue();
                }
            } while (skipIf(','));
            expect(close);
        }
        depth--;
    }

    private void skipText() throws MalformedFrameException {
        expectHere('"');
        for (skipPlain(); header[at] == '\\'; skipPlain()) at = Math.min(at + 2, end);
        at++;
    }

    /// Skips a number, true, false or null without checking it.
    private void skipWord() throws MalformedFrameException {
        int start = at;
        while (at < end && isWordByte(header[at])) at++;
        if (at == start) throw syntaxError("a value");
    }

    private static boolean isWordByte(byte b) {
        return (b >= '0' && b <= '9')
                || (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || b == '-'
                || b == '+'
                || b == '.';
    }

    private void expect(char wanted) throws MalformedFrameException {
        skipWhitespace();
        expectHere(wanted);
    }

    private void expectHere(char wanted) throws MalformedFrameException {
        if (!skipIfHere(wanted)) throw syntaxError("'" + wanted + "'");
    }

    private boolean skipIf(char wanted) throws MalformedFrameException {
        skipWhitespace();
        return skipIfHere(wanted);
    }

    private boolean skipIfHere(char wanted) throws MalformedFrameException {
        if (peek() != wanted) return false;
        at++;
        return true;
    }

    private void skipWhitespace() {
        while (at < end && header[at] <= ' ' && header[at] > 0) at++;
    }

    private int peek() throws MalformedFrameException {
        if (at >= end) throw unexpectedEnd();
        return header[at] & 0xff;
    }

    private MalformedFrameException unexpectedEnd() {
        return new MalformedFrameException("the JSON header ends unexpectedly at byte " + at);
    }

    private MalformedFrameException syntaxError(String expected) {
        var found = at < end ? "'" + (char) (header[at] & 0xff) + "'" : "the end";
        return new MalformedFrameException(
                "expected " + expected + " at byte " + at + " of the header, found " + found);
    }
}
