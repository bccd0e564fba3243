// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import java.util.Optional;

/// The location of a mirrored message in its source cluster, stored as a property of the copy. `mirror` is the name of
/// the mirror that copied it. Pure.
record CopyMark(String mirror, String brokerName, int queueId, long offset) {
    /// The source location of a copy.
    static final String PLACE = "MIRRORED_FROM";
    /// The copy's topic. An application may pass all properties on to a message of another topic, which is not a
    /// copy.
    static final String TOPIC = "MIRRORED_TOPIC";
    /// When its original was sent, and when it was stored there: epoch milliseconds.
    static final String SENT_AT = "MIRRORED_SENT_AT";

    static final String STORED_AT = "MIRRORED_STORED_AT";
    private static final String SEPARATOR = "/";

    /// Empty for a message that is not a copy.
    static Optional<CopyMark> of(StoredMessage message) {
        var properties = message.properties();
        var parts = properties.get(PLACE).orElse("").split(SEPARATOR, -1);
        if (parts.length != 4 || !properties.get(TOPIC).orElse(message.topic()).equals(message.topic()))
            return Optional.empty();
        try {
            return Optional.of(new CopyMark(parts[0], parts[1], Integer.parseInt(parts[2]), Long.parseLong(parts[3])));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    static QueueScan.Entry entry(StoredMessage message) {
        var mark = of(message);
        var stored =
                message.properties().get(STORED_AT).filter(text -> mark.isPresent() && text.matches("[0-9]{1,18}"));
        return new QueueScan.Entry(
                message.queueOffset(), stored.map(Long::parseLong).orElse(message.storeTimestamp()), mark);
    }

    /// The properties that mark the copy of this original.
    MessageProperties on(StoredMessage original) {
        return MessageProperties.NONE
                .edit()
                .setFromClient(PLACE, toString())
                .setFromClient(TOPIC, original.topic())
                .set(SENT_AT, Long.toString(original.bornTimestamp()))
                .set(STORED_AT, Long.toString(original.storeTimestamp()))
                .build();
    }

    /// Whether the original lies in that queue, and the same mirror copied it.
    boolean isFrom(String mirror, MessageQueue queue) {
        return this.mirror.equals(mirror) && names(queue);
    }

    boolean names(MessageQueue queue) {
        return brokerName.equals(queue.brokerName()) && queueId == queue.queueId();
    }

    /// The mark of the copy of the message `count` offsets later.
    CopyMark plus(long count) {
        return new CopyMark(mirror, brokerName, queueId, offset + count);
    }

    @Override
    public String toString() {
        return String.join(SEPARATOR, mirror, brokerName, Integer.toString(queueId), Long.toString(offset));
    }
}
