// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import io.trijet.protocol.text.ByteSearch;
import java.nio.charset.StandardCharsets;

/// The properties by which every message is indexed, located in one pass: its tag, its unique key and the words of its
/// `KEYS`. The values are those that `MessageProperties.get` returns. Owned and reused by a `MessageCursor`.
public final class TagAndKeys {
    private final Value tag = new Value(PropertyNames.TAGS);
    private final Value uniqueKey = new Value(PropertyNames.UNIQUE_KEY);
    private final Value words = new Value(PropertyNames.KEYS);
    private byte[] bytes = new byte[0];

    /// Receives a key as the UTF-8 bytes `[from, to)`, which are valid only during the call.
    public interface KeyVisitor<T> {
        void visit(T context, byte[] bytes, int from, int to);
    }

    /// The range of one property's value, which is empty if the property is absent.
    private static final class Value {
        private final byte[] name;
        private int from;
        private int to;

        Value(String name) {
            this.name = name.getBytes(StandardCharsets.US_ASCII);
        }

        void clear() {
            to = from;
        }

        /// Takes the value of the pair in `[pairAt, pairEnd)`, unless it is empty or the name differs.
        void takeIfNamed(byte[] bytes, int pairAt, int pairEnd) {
            int valueAt = pairAt + name.length + 1;
            if (valueAt >= pairEnd || bytes[valueAt - 1] != MessageProperties.AFTER_NAME) return;
            for (int i = 0; i < name.length; i++) if (bytes[pairAt + i] != name[i]) return;
            from = valueAt;
            to = pairEnd;
        }
    }

    TagAndKeys() {}

    /// Locates the values in the encoded properties `[from, to)`.
    void locate(byte[] encoded, int from, int to) {
        bytes = encoded;
        tag.clear();
        uniqueKey.clear();
        words.clear();
        for (int at = from; at < to; ) {
            int end = ByteSearch.indexOf(encoded, at, to, MessageProperties.AFTER_VALUE);
            tag.takeIfNamed(encoded, at, end);
            uniqueKey.takeIfNamed(encoded, at, end);
            words.takeIfNamed(encoded, at, end);
            at = end + 1;
        }
    }

    /// Returns the `TagHash`, or 0 if there is no tag.
    public long tagHash() {
        return TagHash.of(bytes, tag.from, tag.to);
    }

    /// Visits the unique key, and then each other key. Passing `context` through lets the caller reuse its visitor.
    public <T> void forEachKey(T context, KeyVisitor<T> visitor) {
        if (uniqueKey.from < uniqueKey.to) visitor.visit(context, bytes, uniqueKey.from, uniqueKey.to);
        for (int at = words.from; at < words.to; ) {
            int end = ByteSearch.indexOf(bytes, at, words.to, (byte) ' ');
            if (end > at) visitor.visit(context, bytes, at, end);
            at = end + 1;
        }
    }
}
