// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.message.MessageId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The header fields of a frame: few, ordered, with unique names (the last one wins).
///
/// Always stored in the format of the binary header. A linear search in a dozen entries is faster than hashing, and
/// writing them into a response takes a single copy.
///
/// ```
/// ├ name length 2 ┼ name ┼ value length 4 ┼ value ┤  repeated, UTF-8
/// ```
public final class Fields {
    public static final Fields NONE = new Fields(new byte[0], 0, 0);

    private final byte[] block;
    private final int start;
    private final int end;

    private Fields(byte[] block, int start, int end) {
        this.block = block;
        this.start = start;
        this.end = end;
    }

    /// Wraps encoded fields, which must be well-formed: validated by `BinaryHeader`, or written by a builder.
    static Fields ofChecked(byte[] block, int start, int end) {
        return start == end ? NONE : new Fields(block, start, end);
    }

    public static Builder builder() {
        return new Builder(new ByteSink(Builder.INITIAL_BYTES));
    }

    /// Creates fields from alternating names and values.
    public static Fields of(String... namesAndValues) {
        if (namesAndValues.length % 2 != 0) throw new IllegalArgumentException("a name without a value");
        var builder = builder();
        for (int i = 0; i < namesAndValues.length; i += 2) builder.add(namesAndValues[i], namesAndValues[i + 1]);
        return builder.build();
    }

    /// Returns the field's value, or null if it is absent. The name must be ASCII.
    public @Nullable String get(String name) {
        var cursor = cursor();
        return cursor.seekLast(name) ? cursor.value() : null;
    }

    /// Returns the index of the field's value in `values`, which must be ASCII, or -1 if the field is absent or has
    /// another value.
    public int indexOf(String name, List<String> values) {
        var cursor = cursor();
        if (!cursor.seekLast(name)) return -1;
        for (int i = 0; i < values.size(); i++) if (cursor.valueIs(values.get(i))) return i;
        return -1;
    }

    /// Returns the encoded size of all names and values.
    public int bytes() {
        return end - start;
    }

    public int count() {
        int count = 0;
        for (var cursor = cursor(); cursor.next(); ) count++;
        return count;
    }

    public void forEach(BiConsumer<String, String> each) {
        for (var cursor = cursor(); cursor.next(); ) each.accept(cursor.name(), cursor.value());
    }

    // ---- typed access for decoders: a missing required field or an invalid number rejects the request

    String text(String name) throws InvalidRequestException {
        var value = get(name);
        if (value == null) throw missing(name);
        return value;
    }

    Optional<String> optionalText(String name) {
        return Optional.ofNullable(get(name));
    }

    String text(String name, String otherwise) {
        var value = get(name);
        return value == null ? otherwise : value;
    }

    int integer(String name) throws InvalidRequestException {
        return required(name).intValue();
    }

    int integer(String name, int otherwise) throws InvalidRequestException {
        var cursor = cursor();
        return cursor.seekLast(name) ? cursor.intValue() : otherwise;
    }

    OptionalInt optionalInteger(String name) throws InvalidRequestException {
        var cursor = cursor();
        return cursor.seekLast(name) ? OptionalInt.of(cursor.intValue()) : OptionalInt.empty();
    }

    long number(String name) throws InvalidRequestException {
        return required(name).longValue();
    }

    long number(String name, long otherwise) throws InvalidRequestException {
        var cursor = cursor();
        return cursor.seekLast(name) ? cursor.longValue() : otherwise;
    }

    boolean flag(String name, boolean otherwise) {
        var cursor = cursor();
        return cursor.seekLast(name) ? cursor.booleanValue() : otherwise;
    }

    static InvalidRequestException missing(String name) {
        return new InvalidRequestException(ResponseCode.INVALID_PARAMETER, "required field " + name + " is missing");
    }

    private FieldCursor required(String name) throws InvalidRequestException {
        var cursor = cursor();
        if (!cursor.seekLast(name)) throw missing(name);
        return cursor;
    }

    FieldCursor cursor() {
        return new FieldCursor(block, start, end);
    }

    void copyTo(byte[] target, int at) {
        System.arraycopy(block, start, target, at, end - start);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Fields fields
                && Arrays.equals(block, start, end, fields.block, fields.start, fields.end);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Arrays.copyOfRange(block, start, end));
    }

    @Override
    public String toString() {
        var text = new StringBuilder("{");
        forEach((name, value) -> text.append(text.length() > 1 ? ", " : "")
                .append(name)
                .append('=')
                .append(value));
        return text.append('}').toString();
    }

    /// Collects fields in order.
    public static final class Builder {
        /// The initial capacity, which is enough for the response to a send.
        private static final int INITIAL_BYTES = 224;

        private final ByteSink block;

        Builder(ByteSink block) {
            this.block = block;
        }

        public Builder add(String name, String value) {
            int valueAt = beginField(name);
            block.putUtf8(value);
            return endField(valueAt);
        }

        public Builder add(String name, long value) {
            int valueAt = beginField(name);
            block.putDecimal(value);
            return endField(valueAt);
        }

        /// Adds a field with message ids, separated by commas.
        Builder add(String name, List<MessageId> ids) {
            int valueAt = beginField(name);
            for (int i = 0; i < ids.size(); i++) {
                if (i > 0) block.put((byte) ',');
                block.put(ids.get(i));
            }
            return endField(valueAt);
        }

        public Builder add(String name, boolean value) {
            return add(name, value ? "true" : "false");
        }

        /// Appends the fields that have none of the given ASCII names. It copies their bytes, because a name
        /// that is not UTF-8 could become too long if it were decoded.
        public Builder addAllExcept(Fields fields, String... names) {
            for (var field = fields.cursor(); field.next(); ) {
                if (Arrays.stream(names).anyMatch(field::nameIs)) continue;
                int from = field.nameAt() - Short.BYTES;
                block.put(fields.block, from, field.valueAt() + field.valueLength() - from);
            }
            return this;
        }

        /// Appends all the given fields unchanged.
        public Builder addAll(Fields fields) {
            block.put(fields.block, fields.start, fields.end - fields.start);
            return this;
        }

        public Fields build() {
            return ofChecked(block.toArray(), 0, block.size());
        }

        /// Returns the fields without copying them. They are valid until the builder's buffer is reused.
        Fields view() {
            return ofChecked(block.bytes(), 0, block.size());
        }

        /// Writes a name and room for its value's length, and returns the index at which the value starts.
        private int beginField(String name) {
            int lengthAt = block.size();
            block.putShort(0);
            block.putUtf8(name);
            int length = block.size() - lengthAt - 2;
            if (length > Short.MAX_VALUE)
                throw new IllegalArgumentException("a field name of " + length + " bytes is too long");
            block.setShort(lengthAt, length);
            block.putInt(0);
            return block.size();
        }

        private Builder endField(int valueAt) {
            block.setInt(valueAt - 4, block.size() - valueAt);
            return this;
        }
    }
}
