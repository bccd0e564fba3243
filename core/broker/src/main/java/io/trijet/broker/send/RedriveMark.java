// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.Optional;

/// The record that a dead letter was redriven: a message without a body in `Names.REDRIVE_TOPIC`, found by its key. It
/// follows the redriven copy in the log, and is kept for as long as the dead letter. Pure.
public final class RedriveMark {
    static final QueueKey QUEUE = new QueueKey(Names.REDRIVE_TOPIC, 0);
    /// The name of the property that holds the physical offset of the redriven copy.
    private static final String COPY = "REDRIVEN_COPY";
    /// The number of hexadecimal digits at the end of a message id that encode the physical offset.
    private static final int OFFSET_DIGITS = 16;

    private RedriveMark() {}

    /// Returns the message key under which a dead letter's redrives are recorded. It includes the group, so that a
    /// sender cannot affect other groups' dead letters. Of the message id it uses only the offset, because lookups
    /// by id ignore the host.
    public static String key(String group, String letterId) {
        return group
                + '@'
                + letterId.substring(Math.max(0, letterId.length() - OFFSET_DIGITS))
                        .toUpperCase(Locale.ROOT);
    }

    static MessageDraft of(MessageDraft copy, long copyOffset) {
        var group = Names.groupOf(copy.topic()).orElseThrow();
        var letterId = copy.properties().get(PropertyNames.SENT_AGAIN_FROM).orElse("");
        var properties = MessageProperties.NONE
                .edit()
                .set(PropertyNames.REAL_TOPIC, Names.deadLetterTopic(group))
                .set(COPY, Long.toString(copyOffset))
                .setFromClient(PropertyNames.UNIQUE_KEY, key(group, letterId))
                .build();
        var nothing = MemorySegment.ofArray(new byte[0]);
        return new MessageDraft(
                QUEUE.topic(), QUEUE.queueId(), 0, 0, copy.bornTimestamp(), copy.bornHost(), 0, 0, properties, nothing);
    }

    /// Returns the physical offset of the redriven copy that a marker message refers to, or empty if it is not a
    /// valid marker. Earlier versions did not reserve the marker topic, so it may contain any message.
    public static Optional<Long> copyOffset(StoredMessage mark) {
        return mark.properties()
                .get(COPY)
                .filter(text -> text.matches("[0-9]{1,19}"))
                .map(Long::parseUnsignedLong);
    }
}
