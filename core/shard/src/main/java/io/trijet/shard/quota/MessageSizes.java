// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.protocol.message.MessageCodec;
import java.lang.foreign.MemorySegment;

/// Counts messages that stand back to back, each behind its size: stored ones, and those of a batch. Pure.
final class MessageSizes {
    /// None is smaller.
    private static final int LEAST_BYTES = 22;

    private MessageSizes() {}

    /// As many as can be told apart: what is malformed is found by who reads it.
    static long count(MemorySegment messages) {
        long count = 0;
        for (long at = 0; at + LEAST_BYTES <= messages.byteSize(); count++) {
            int bytes = MessageCodec.storedBytes(messages, at);
            if (bytes < LEAST_BYTES) break;
            at += bytes;
        }
        return count;
    }
}
