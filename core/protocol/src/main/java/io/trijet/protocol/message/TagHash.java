// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.nio.charset.StandardCharsets;

/// The tag hash by which consumers filter: Java's string hash, sign-extended; 0 without a tag (RocketMQ:
/// `MessageExtBrokerInner.tagsString2tagsCode`).
public final class TagHash {
    private TagHash() {}

    public static long of(String tags) {
        return tags.hashCode();
    }

    /// Returns the hash of the UTF-8 text in `[from, to)`. Only text that is not ASCII is decoded.
    static long of(byte[] bytes, int from, int to) {
        int hash = 0;
        int at = from;
        for (; at < to && bytes[at] >= 0; at++) hash = 31 * hash + bytes[at];
        return at == to ? hash : of(new String(bytes, from, to - from, StandardCharsets.UTF_8));
    }
}
