// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.storage.index.QueueKey;
import org.jspecify.annotations.Nullable;

/// A valid send of `count` messages, which take `bytes` in the log. They are destined for queue `queueId` of the
/// accepted topic, but a delayed or half message is stored in a system topic until then. `message` is one of them.
record AcceptedSend(Decision.Accept accept, int queueId, MessageDraft message, int count, long bytes) {
    /// Returns the queue from which consumers will receive the messages.
    QueueKey destination() {
        return new QueueKey(accept.topic().name(), queueId);
    }

    /// Returns the queue to which the messages are appended.
    QueueKey storedIn() {
        return new QueueKey(message.topic(), message.queueId());
    }

    /// Returns the message's unique key. A batch has no transaction id.
    @Nullable
    String transactionId() {
        return count == 1 ? message.properties().get(PropertyNames.UNIQUE_KEY).orElse(null) : null;
    }

    /// Returns the recall handle, or null. As in RocketMQ, only a message with its own delivery time can be recalled,
    /// not one with a delay level.
    @Nullable
    String recallHandle(String shard) {
        var schedule = accept.schedule().orElse(null);
        if (schedule == null || schedule.level() > 0) return null;
        var key = message.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
        return new RecallHandle(accept.topic().name(), shard, schedule.dueMillis(), key).encode();
    }
}
