// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// A message's properties in their encoded form: `name \1 value \2`, repeated, UTF-8 (RocketMQ:
/// `MessageDecoder.string2messageProperties`). The last \2 may be missing.
///
/// Immutable. A lookup scans the bytes and decodes only the value; if a name is repeated, the last one wins. Names must
/// be ASCII.
public final class MessageProperties {
    public static final MessageProperties NONE = new MessageProperties(new byte[0]);
    /// The maximum encoded size, set by the 16-bit length field of a stored message.
    public static final int MAX_BYTES = Short.MAX_VALUE;

    private static final byte AFTER_NAME = 1;
    private static final byte AFTER_VALUE = 2;
    private static final long ABSENT = -1;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private final byte[] encoded;

    private MessageProperties(byte[] encoded) {
        this.encoded = encoded;
    }

    /// Creates properties that wrap the encoded bytes without copying them. The caller must not modify the array
    /// afterwards.
    public static MessageProperties ofEncoded(byte[] encoded) {
        return encoded.length == 0 ? NONE : new MessageProperties(encoded);
    }

    public static MessageProperties ofEncoded(String encoded) {
        return ofEncoded(encoded.getBytes(StandardCharsets.UTF_8));
    }

    /// Creates properties from a copy of the encoded bytes.
    public static MessageProperties ofEncoded(MemorySegment encoded) {
        return ofEncoded(encoded.toArray(ValueLayout.JAVA_BYTE));
    }

    public static MessageProperties of(Map<String, String> properties) {
        var editor = NONE.edit();
        properties.forEach(editor::set);
        return editor.build();
    }

    public static MessageProperties of(String name, String value) {
        return ofEncoded(Editor.checked(name) + (char) AFTER_NAME + Editor.checked(value) + (char) AFTER_VALUE);
    }

    /// Returns the size of the encoded form.
    public int encodedBytes() {
        return encoded.length;
    }

    /// Returns the encoded form as a string, as used in a header field.
    public String encodedText() {
        return new String(encoded, StandardCharsets.UTF_8);
    }

    byte[] encoded() {
        return encoded;
    }

    public Optional<String> get(String name) {
        long found = find(name);
        if (found == ABSENT) return Optional.empty();
        int from = (int) (found >> 32);
        int to = (int) found;
        return Optional.of(new String(encoded, from, to - from, StandardCharsets.UTF_8));
    }

    public boolean contains(String name) {
        return find(name) != ABSENT;
    }

    /// Returns the `TagHash` by which consumers filter, or 0 if there is no tag.
    public long tagHash() {
        return TagHash.of(get(PropertyNames.TAGS).orElse(""));
    }

    public void forEach(BiConsumer<String, String> each) {
        forEachPair((from, nameEnd, to) -> each.accept(text(from, nameEnd), text(nameEnd + 1, to)));
    }

    /// Returns these properties with `added` appended. The bytes are copied only once, which matters because the
    /// broker adds properties to every message.
    public MessageProperties plus(MessageProperties added) {
        boolean terminated = encoded.length == 0 || encoded[encoded.length - 1] == AFTER_VALUE;
        var sum = Arrays.copyOf(encoded, encoded.length + (terminated ? 0 : 1) + added.encoded.length);
        if (!terminated) sum[encoded.length] = AFTER_VALUE;
        System.arraycopy(added.encoded, 0, sum, sum.length - added.encoded.length, added.encoded.length);
        return ofEncoded(sum);
    }

    /// Returns whether any of the given ASCII names occurs, in a single pass.
    public boolean containsAny(String... names) {
        for (int at = 0; at < encoded.length; ) {
            int valueEnd = valueEnd(at);
            int nameEnd = nameEnd(at, valueEnd);
            boolean hasName = nameEnd < valueEnd || nameEnd == encoded.length;
            for (var name : names) if (hasName && nameEnd - at == name.length() && isName(name, at)) return true;
            at = valueEnd + 1;
        }
        return false;
    }

    /// Returns whether any encoded property lacks its name or its value. `Editor` drops such a property, whereas
    /// `plus` keeps it.
    public boolean hasIncompletePair() {
        for (int at = 0; at < encoded.length; ) {
            int valueEnd = valueEnd(at);
            if (!isPair(at, nameEnd(at, valueEnd), valueEnd)) return true;
            at = valueEnd + 1;
        }
        return false;
    }

    /// Returns an editor that applies several changes with a single copy.
    public Editor edit() {
        return new Editor(this);
    }

    public MessageProperties with(String name, String value) {
        return edit().set(name, value).build();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MessageProperties properties && Arrays.equals(encoded, properties.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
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

    /// Locates a property's value. Returns its start index in the high 32 bits and its end in the low 32 bits, or
    /// `ABSENT`.
    private long find(String name) {
        long found = ABSENT;
        for (int at = 0; at < encoded.length; ) {
            int valueEnd = valueEnd(at);
            int nameEnd = at + name.length();
            if (isPair(at, nameEnd, valueEnd) && encoded[nameEnd] == AFTER_NAME && isName(name, at))
                found = (long) (nameEnd + 1) << 32 | valueEnd;
            at = valueEnd + 1;
        }
        return found;
    }

    private boolean isName(String ascii, int at) {
        for (int i = 0; i < ascii.length(); i++) if (encoded[at + i] != ascii.charAt(i)) return false;
        return true;
    }

    /// Returns whether a pair has both a name and a value. As in RocketMQ, other pairs are ignored.
    private static boolean isPair(int from, int nameEnd, int valueEnd) {
        return from < nameEnd && nameEnd < valueEnd - 1;
    }

    private interface PairVisitor {
        void visit(int from, int nameEnd, int to);
    }

    private void forEachPair(PairVisitor visitor) {
        for (int at = 0; at < encoded.length; ) {
            int valueEnd = valueEnd(at);
            int nameEnd = nameEnd(at, valueEnd);
            if (isPair(at, nameEnd, valueEnd)) visitor.visit(at, nameEnd, valueEnd);
            at = valueEnd + 1;
        }
    }

    /// Returns the end of a pair's name. The search stops at `valueEnd`; otherwise pairs without a separator would
    /// take quadratic time.
    private int nameEnd(int at, int valueEnd) {
        int i = at;
        while (i < valueEnd && encoded[i] != AFTER_NAME) i++;
        return i;
    }

    /// Returns the index of the next pair separator (\2) at or after `at`, or the length if there is none. Compares
    /// eight bytes at a time, because each replica looks up several properties of every message.
    private int valueEnd(int at) {
        int i = at;
        for (; i <= encoded.length - Long.BYTES; i += Long.BYTES) {
            long zeroWhereEqual = (long) WORDS.get(encoded, i) ^ (LOW_BITS * AFTER_VALUE);
            long found = (zeroWhereEqual - LOW_BITS) & ~zeroWhereEqual & HIGH_BITS;
            if (found != 0) return i + Long.numberOfTrailingZeros(found) / Byte.SIZE;
        }
        while (i < encoded.length && encoded[i] != AFTER_VALUE) i++;
        return i;
    }

    private String text(int from, int to) {
        return new String(encoded, from, to - from, StandardCharsets.UTF_8);
    }

    /// A builder for a modified copy of the properties. New and changed properties go to the end; the others keep
    /// their order.
    public static final class Editor {
        private final MessageProperties original;
        private final ArrayList<String> changed = new ArrayList<>();
        private final ByteArrayOutputStream added = new ByteArrayOutputStream();

        private Editor(MessageProperties original) {
            this.original = original;
        }

        public Editor set(String name, String value) {
            return setFromClient(name, checked(value));
        }

        /// Sets a property to a value that came from a client, and so may contain separator characters. Unlike
        /// `set`, this does not throw for them. It replaces the pair separator (\2) with `?`, and keeps the
        /// name-value separator (\1), which is harmless inside a value.
        public Editor setFromClient(String name, String value) {
            remove(name);
            added.writeBytes(checked(name).getBytes(StandardCharsets.UTF_8));
            added.write(AFTER_NAME);
            added.writeBytes(value.replace((char) AFTER_VALUE, '?').getBytes(StandardCharsets.UTF_8));
            added.write(AFTER_VALUE);
            return this;
        }

        /// Sets a property unless it existed before this edit.
        public Editor setIfAbsent(String name, String value) {
            return original.contains(name) ? this : set(name, value);
        }

        /// Removes a property that existed before this edit. Does not undo an earlier `set` on this editor.
        public Editor remove(String name) {
            if (original.contains(name)) changed.add(name);
            return this;
        }

        public MessageProperties build() {
            if (changed.isEmpty() && added.size() == 0) return original;
            var result = new ByteArrayOutputStream(original.encoded.length + added.size() + 1);
            original.forEachPair((from, nameEnd, to) -> {
                if (isKept(from, nameEnd)) {
                    result.write(original.encoded, from, to - from);
                    result.write(AFTER_VALUE);
                }
            });
            result.writeBytes(added.toByteArray());
            return ofEncoded(result.toByteArray());
        }

        private boolean isKept(int from, int nameEnd) {
            for (var name : changed) if (nameEnd - from == name.length() && original.isName(name, from)) return false;
            return true;
        }

        private static String checked(String text) {
            if (text.indexOf(AFTER_NAME) >= 0 || text.indexOf(AFTER_VALUE) >= 0)
                throw new IllegalArgumentException(
                        "a property must not contain \\u0001 or \\u0002, was '" + text + "'");
            return text;
        }
    }
}
