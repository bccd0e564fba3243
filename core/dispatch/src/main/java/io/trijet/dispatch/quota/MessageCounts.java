// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.protocol.message.MessageCodec;
import java.lang.foreign.MemorySegment;

/// Counts contiguous, size-prefixed messages: stored ones, and those of a batch. Pure.
final class MessageCounts {
    /// None is smaller.
    private static final int MIN_BYTES = 22;

    private MessageCounts() {}

    /// Counts as many as can be delimited; malformed data is detected later by its reader.
    static long count(MemorySegment messages) {
        long count = 0;
        for (long at = 0; at + MIN_BYTES <= messages.byteSize(); count++) {
            int bytes = MessageCodec.storedBytes(messages, at);
            if (bytes < MIN_BYTES) break;
            at += bytes;
        }
        return count;
    }
}
