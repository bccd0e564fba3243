// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/// Place of a copied message in the cluster that it is from, as a property of the copy. `mirror` is the name of who
/// copied it. Pure.
record CopyMark(String mirror, String brokerName, int queueId, long offset) {
    /// Where a copy is from.
    static final String PLACE = "MIRRORED_FROM";
    /// When its original was sent, and when it was stored there: epoch milliseconds.
    static final String SENT_AT = "MIRRORED_SENT_AT";

    static final String STORED_AT = "MIRRORED_STORED_AT";

    private static final String SEPARATOR = "/";
    /// All other properties of brokers and clients are about the original: a delay, for example, is over.
    private static final Set<String> KEPT = Set.of(
            MessageConst.PROPERTY_KEYS,
            MessageConst.PROPERTY_TAGS,
            MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX,
            MessageConst.PROPERTY_SHARDING_KEY);

    /// Empty for a message that is no copy.
    static Optional<CopyMark> of(Message message) {
        var text = message.getProperty(PLACE);
        if (text == null) return Optional.empty();
        var parts = text.split(SEPARATOR, -1);
        try {
            return parts.length == 4
                    ? Optional.of(
                            new CopyMark(parts[0], parts[1], Integer.parseInt(parts[2]), Long.parseLong(parts[3])))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    static QueueScan.Entry entry(MessageExt message) {
        var stored = message.getProperty(STORED_AT);
        boolean isTold = stored != null && stored.matches("[0-9]{1,18}");
        return new QueueScan.Entry(
                message.getQueueOffset(), isTold ? Long.parseLong(stored) : message.getStoreTimestamp(), of(message));
    }

    /// The original with its body, keys, tag and its application's properties, marked.
    static Message copy(MessageExt original, String mirror) {
        var copy = new Message(original.getTopic(), original.getBody());
        copy.setFlag(original.getFlag());
        Map<String, String> properties = new HashMap<>();
        original.getProperties().forEach((name, value) -> {
            if (KEPT.contains(name) || !MessageConst.STRING_HASH_SET.contains(name)) properties.put(name, value);
        });
        var mark = new CopyMark(mirror, original.getBrokerName(), original.getQueueId(), original.getQueueOffset());
        properties.put(PLACE, mark.toString());
        properties.put(SENT_AT, Long.toString(original.getBornTimestamp()));
        properties.put(STORED_AT, Long.toString(original.getStoreTimestamp()));
        MessageAccessor.setProperties(copy, properties);
        return copy;
    }

    /// Whether the original lies in that queue, and the same mirror copied it.
    boolean isFrom(String mirror, MessageQueue queue) {
        return this.mirror.equals(mirror) && names(queue);
    }

    boolean names(MessageQueue queue) {
        return brokerName.equals(queue.getBrokerName()) && queueId == queue.getQueueId();
    }

    @Override
    public String toString() {
        return String.join(SEPARATOR, mirror, brokerName, Integer.toString(queueId), Long.toString(offset));
    }
}
