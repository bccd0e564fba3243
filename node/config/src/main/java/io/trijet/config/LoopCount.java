// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import java.util.Locale;
import java.util.OptionalInt;

/// Chooses the number of event loops for `loops = auto`. Pure.
///
/// A shard runs on one loop, so more than one for each and one for the member network would be idle. Half of the
/// processors are left to fsync threads, the kernel and the JVM, and each loop has buffers of its own.
final class LoopCount {
    static final long HEAP_BYTES_PER_LOOP = 400L << 20;

    private LoopCount() {}

    /// Parses the `loops` setting; empty for `auto`.
    static OptionalInt parse(String text) {
        if (text.toLowerCase(Locale.ROOT).equals("auto")) return OptionalInt.empty();
        try {
            return OptionalInt.of(Integer.parseInt(text));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("expected a number or auto", e);
        }
    }

    static int of(int shardCount, int processors, long heapBytes) {
        int useful = shardCount == 1 ? 1 : shardCount + 1;
        return Math.clamp(Math.min(processors / 2, heapBytes / HEAP_BYTES_PER_LOOP), 1, useful);
    }
}
