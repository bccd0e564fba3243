// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.message.MessageCursor;
import io.trijet.storage.index.QueueKey;
import java.nio.charset.StandardCharsets;

/// Cache that finds the key of a stored message's queue without creating strings, since consecutive messages
/// mostly belong to the same few queues.
///
/// Owned by the shard's lane. It is direct-mapped: a key replaces the one in the slot that its hash selects.
final class QueueKeys {
    private static final Tunable SLOTS = new Tunable("QueueKeys.SLOTS", 256, 1);

    private final QueueKey[] remembered;
    private final byte[][] topics;
    /// The slot of the previous message, which the others of its batch share.
    private int slot;

    QueueKeys(Tuning tuning) {
        remembered = new QueueKey[tuning.get(SLOTS)];
        topics = new byte[tuning.get(SLOTS)][];
    }

    QueueKey of(MessageCursor message) {
        if (isInSlot(message)) return remembered[slot];
        slot = (31 * message.topicHash() + message.queueId()) & (remembered.length - 1);
        if (!isInSlot(message)) {
            topics[slot] = message.encodedTopic();
            remembered[slot] = new QueueKey(new String(topics[slot], StandardCharsets.UTF_8), message.queueId());
        }
        return remembered[slot];
    }

    private boolean isInSlot(MessageCursor message) {
        var known = remembered[slot];
        return known != null && known.queueId() == message.queueId() && message.hasTopic(topics[slot]);
    }
}
