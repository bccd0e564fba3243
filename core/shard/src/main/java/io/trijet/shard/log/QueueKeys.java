// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.message.MessageCursor;
import io.trijet.storage.index.QueueKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Cache that finds the key of a stored message's queue without creating strings, since consecutive messages
/// mostly belong to the same few queues.
///
/// Owned by the shard's lane. Remembers one key for each of `SLOTS` remainders of the queue id.
final class QueueKeys {
    private static final Tunable SLOTS = new Tunable("QueueKeys.SLOTS", 64, 1);

    private final QueueKey[] remembered;
    private final byte[][] topics;

    QueueKeys(Tuning tuning) {
        remembered = new QueueKey[tuning.get(SLOTS)];
        topics = new byte[tuning.get(SLOTS)][];
    }

    QueueKey of(MessageCursor message) {
        int queueId = message.queueId();
        var topic = message.encodedTopic();
        int slot = queueId & (remembered.length - 1);
        var known = remembered[slot];
        if (known != null && known.queueId() == queueId && Arrays.equals(topic, topics[slot])) return known;
        var key = new QueueKey(new String(topic, StandardCharsets.UTF_8), queueId);
        topics[slot] = topic;
        remembered[slot] = key;
        return key;
    }
}
