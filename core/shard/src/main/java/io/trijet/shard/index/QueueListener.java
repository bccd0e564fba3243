// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.storage.index.QueueKey;

/// Callback for new messages in queues, on the shard's lane.
@FunctionalInterface
public interface QueueListener {
    /// Called when a message is committed and indexed. Of a large batch, only the last message is reported. Runs
    /// for every other message, so it must be cheap; batch any responses with `Lane.defer`.
    void arrived(QueueKey queue, long queueOffset, int tagHash);

    /// Called when a topic is deleted, after which its queues serve no messages.
    default void topicDeleted(String topic) {}
}
