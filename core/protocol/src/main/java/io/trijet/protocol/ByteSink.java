// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.message.MessageId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A growable byte array for writing headers. Not thread-safe.
final class ByteSink {
    /// The size of the largest array that is retained for reuse.
    private static final int MAX_RETAINED_BYTES = 64 << 10;
    /// The length up to which text is copied character by character, which needs no temporary array.
    private static final int SHORT_TEXT_CHARS = 64;
    private static final byte[] EMPTY = {};

    private byte[] bytes;
    private int size;
    /// The last result of `toSegment`, or null. It is reused because consecutive responses often have the same
    /// size.
    private @Nullable MemorySegment view;

    ByteSink(int capacity) {
        bytes = capacity == 0 ? EMPTY : new byte[capacity];
    }

    byte[] bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    void put(byte value) {
        reserve(1);
        bytes[size++] = value;
    }

    void put(byte[] source, int from, int length) {
        reserve(length);
        System.arraycopy(source, from, bytes, size, length);
        size += length;
    }

    /// Copies the bytes from `from` until before the first `one` or `other`, or until before `to`, and returns the
    /// index at which it stopped. For the short texts of a header, this is faster than a search and a bulk copy.
    int putUntilEither(byte[] source, int from, int to, byte one, byte other) {
        reserve(to - from);
        var target = bytes;
        int shift = size - from;
        int i = from;
        for (; i < to && source[i] != one && source[i] != other; i++) target[i + shift] = source[i];
        size = i + shift;
        return i;
    }

    void put(MemorySegment source) {
        put(source, 0, Math.toIntExact(source.byteSize()));
    }

    void put(MemorySegment source, long from, int length) {
        reserve(length);
        MemorySegment.copy(source, ValueLayout.JAVA_BYTE, from, bytes, size, length);
        size += length;
    }

    /// Writes the text of a message id without creating a string.
    void put(MessageId id) {
        reserve(id.textBytes());
        id.writeText(bytes, size);
        size += id.textBytes();
    }

    void put(Fields fields) {
        reserve(fields.bytes());
        fields.copyTo(bytes, size);
        size += fields.bytes();
    }

    void putShort(int value) {
        reserve(2);
        size += 2;
        setShort(size - 2, value);
    }

    void putInt(int value) {
        reserve(4);
        size += 4;
        setInt(size - 4, value);
    }

    void setShort(int at, int value) {
        bytes[at] = (byte) (value >> 8);
        bytes[at + 1] = (byte) value;
    }

    void setInt(int at, int value) {
        bytes[at] = (byte) (value >> 24);
        bytes[at + 1] = (byte) (value >> 16);
        bytes[at + 2] = (byte) (value >> 8);
        bytes[at + 3] = (byte) value;
    }

    /// Writes a number's digits without creating a string.
    void putDecimal(long value) {
        if (value == Long.MIN_VALUE) {
            putUtf8("-9223372036854775808");
            return;
        }
        if (value < 0) put((byte) '-');
        long rest = Math.abs(value);
        int digits = 1;
        for (long left = rest; left >= 10; left /= 10) digits++;
        reserve(digits);
        for (int i = digits - 1; i >= 0; i--, rest /= 10) bytes[size + i] = (byte) ('0' + rest % 10);
        size += digits;
    }

    void putUtf8(String text) {
        if (text.length() <= SHORT_TEXT_CHARS && putIfAscii(text)) return;
        var utf8 = text.getBytes(StandardCharsets.UTF_8);
        put(utf8, 0, utf8.length);
    }

    private boolean putIfAscii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) return false;
            bytes[size + i] = (byte) c;
        }
        size += text.length();
        return true;
    }

    /// Writes one code point as UTF-8.
    void putCodePoint(int codePoint) {
        if (codePoint < 0x80) {
            put((byte) codePoint);
        } else if (codePoint < 0x800) {
            put((byte) (0xC0 | (codePoint >> 6)));
            putContinuation(codePoint);
        } else if (codePoint < 0x10000) {
            put((byte) (0xE0 | (codePoint >> 12)));
            putContinuation(codePoint >> 6);
            putContinuation(codePoint);
        } else {
            put((byte) (0xF0 | (codePoint >> 18)));
            putContinuation(codePoint >> 12);
            putContinuation(codePoint >> 6);
            putContinuation(codePoint);
        }
    }

    private void putContinuation(int bits) {
        put((byte) (0x80 | (bits & 0x3F)));
    }

    /// Empties the sink, and releases a large array. Views keep their content until the next write.
    void clear() {
        size = 0;
        if (bytes.length > MAX_RETAINED_BYTES) use(EMPTY);
    }

    /// Removes what was written after `newSize`.
    void truncate(int newSize) {
        assert newSize <= size : newSize + " past " + size;
        size = newSize;
    }

    MemorySegment toSegment() {
        if (view == null || view.byteSize() != size)
            view = MemorySegment.ofArray(bytes).asSlice(0, size);
        return view;
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    void reserve(int more) {
        if (bytes.length - size < more) grow(more);
    }

    private void grow(int more) {
        use(Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length)));
    }

    private void use(byte[] array) {
        bytes = array;
        view = null;
    }
}
