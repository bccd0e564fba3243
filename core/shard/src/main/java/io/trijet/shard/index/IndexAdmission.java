// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Rejects a producer's send if indexing it would take memory that writing an index run cannot free; see `IndexMemory`.
///
/// Retries, dead letters and deliveries are not checked, because they finish work that was already admitted. Owned by
/// the shard's lane.
public record IndexAdmission(
        ConsumeQueues queues, IndexMemory indexes, MemoryBudget budget, LongSupplier smallestHeapBytes) {
    /// The minimum encoded size of a key: one character and a separator.
    private static final int MIN_KEY_BYTES = 2;

    /// Returns an error response if there is not enough memory to index the messages, otherwise null. `target` is
    /// their final queue, not the internal one in which delayed or transactional messages wait.
    public @Nullable Response rejection(QueueKey target, List<MessageDraft> drafts, long payloadBytes) {
        long max = indexes.maxKeysPerRecord(smallestHeapBytes.getAsLong());
        return rejection(target, payloadBytes > MIN_KEY_BYTES * max ? MessageKeys.count(drafts) : 0, max);
    }

    /// Like the other `rejection`, for messages whose `MessageKeys.count` is known.
    public @Nullable Response rejection(QueueKey target, long keyCount) {
        return rejection(target, keyCount, indexes.maxKeysPerRecord(smallestHeapBytes.getAsLong()));
    }

    private @Nullable Response rejection(QueueKey target, long keyCount, long max) {
        if (keyCount > max)
            return Response.reject(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the batch has more than " + max + " keys; send smaller batches, or raise TRIJET_NODE_HEAP");
        if (queues.admit(target, smallestHeapBytes)) return null;
        return Response.reject(
                ResponseCode.SYSTEM_BUSY,
                "queue " + target + " has had no message yet, and " + budget.reject(MemoryShare.INDEXES));
    }
}
