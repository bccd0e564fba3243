// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.nio.charset.StandardCharsets;

/// The hash function of the key index: FNV-1a over a key's UTF-16 code units, followed by `KeyIndex.mix`. Index files
/// store the results, so they must never change.
public final class KeyHash {
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long FNV_BASE = 0xcbf29ce484222325L;

    private KeyHash() {}

    /// Returns the hash of a whole key.
    public static long of(String key) {
        return KeyIndex.mix(add(FNV_BASE, key));
    }

    /// Returns the function's state after the first two parts of a key, from which `finish` continues.
    public static long begin(String topic, String separator) {
        return add(add(FNV_BASE, topic), separator);
    }

    /// Returns the hash of a key whose last part is the UTF-8 text in `[from, to)`. Only text that is not ASCII is
    /// decoded.
    public static long finish(long begun, byte[] bytes, int from, int to) {
        long hash = begun;
        int at = from;
        for (; at < to && bytes[at] >= 0; at++) hash = (hash ^ bytes[at]) * FNV_PRIME;
        if (at < to) hash = add(hash, new String(bytes, at, to - at, StandardCharsets.UTF_8));
        return KeyIndex.mix(hash);
    }

    private static long add(long before, String text) {
        long hash = before;
        for (int i = 0; i < text.length(); i++) hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        return hash;
    }
}
