// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.shard.state.RetryQueues;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;

/// A message that a pop delivers for the `attempt`-th time: a copy of its stored bytes, which carries the number of
/// earlier attempts to the consumer.
record PoppedMessage(QueueKey queue, long queueOffset, int attempt, MemorySegment bytes) {
    static PoppedMessage copyOf(QueueKey queue, long queueOffset, int attempt, MemorySegment stored) {
        var copy = RetryQueues.isAlias(queue) ? underAlias(queue, stored) : HeapBytes.copyOf(stored);
        MessageCodec.addReconsumeTimes(copy, 0, attempt - 1);
        return new PoppedMessage(queue, queueOffset, attempt, copy);
    }

    /// Returns a copy of a retry message that appears to come from `alias`, a virtual queue of its original topic.
    /// This is needed because clients build the receipt handle from a message's topic and queue id.
    private static MemorySegment underAlias(QueueKey alias, MemorySegment stored) {
        var message = MessageCodec.decode(stored, 0);
        return message.encodeAs(message.toDraft().movedTo(alias.topic(), alias.queueId(), message.properties()));
    }
}
