// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.storage.index.QueueKey;

/// Callback for new messages in queues, on the shard's lane.
@FunctionalInterface
public interface QueueListener {
    /// A message became safe and is indexed: `queueOffset` is its own, `tagHash` that of its tag. Called once
    /// for each, so it must be cheap; answers are gathered by `Lane.defer`.
    void arrived(QueueKey queue, long queueOffset, int tagHash);

    /// The topic is deleted; its queues have nothing to serve any more.
    default void topicDeleted(String topic) {}
}
