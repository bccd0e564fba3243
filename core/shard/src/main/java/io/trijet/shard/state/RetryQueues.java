// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;

/// The aliases under which a POP consumer group receives the messages of its retry topic. Pure.
///
/// Each queue of the retry topic has an alias in every other topic: a queue id above all real ones. A message of the
/// retry topic is delivered, and acknowledged, under the alias in the topic that it was first sent to. Its queue offset
/// is the one in the retry queue. An alias has deliveries, but no consumer offset.
public final class RetryQueues {
    /// The lowest virtual queue id. POP consumers receive the messages of retry queue `n` as if they came from
    /// queue `FIRST_ALIAS + n` of the original topic. These ids are stored in the log, and must stay above
    /// `max-queues-per-topic`.
    public static final int FIRST_ALIAS = 1 << 20;

    private RetryQueues() {}

    public static QueueKey alias(String topic, int retryQueueId) {
        return new QueueKey(topic, FIRST_ALIAS + retryQueueId);
    }

    public static boolean isAlias(QueueKey queue) {
        return queue.queueId() >= FIRST_ALIAS;
    }

    /// Resolves an alias (a virtual queue under which POP consumers receive retries) to the group's retry queue
    /// that stores its messages. Returns any other queue unchanged.
    public static QueueKey stored(String group, QueueKey queue) {
        return isAlias(queue) ? new QueueKey(Names.retryTopic(group), queue.queueId() - FIRST_ALIAS) : queue;
    }
}
