// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.protocol.message.MessageCodec;
import java.lang.foreign.MemorySegment;

/// Counts contiguous, size-prefixed messages: stored ones, and those of a batch. Pure.
final class MessageCounts {
    /// The minimum size of an encoded message.
    private static final int MIN_BYTES = 22;

    private MessageCounts() {}

    /// Counts messages by following their size prefixes, and stops at a size that is too small. Malformed data is
    /// rejected later, when it is decoded.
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
