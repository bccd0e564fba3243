// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.timer.WaitingMessage;
import java.util.List;

/// The properties of retries and dead letters. Pure.
final class FailedMessages {
    /// The properties that tell where a dead letter came from, least important first.
    private static final List<String> ORIGIN = List.of(
            PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
            PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
            PropertyNames.ORIGIN_MESSAGE_ID,
            PropertyNames.RETRY_TOPIC);

    private FailedMessages() {}

    /// Returns the properties of a message that a consumer failed to process. A retry gets its delay level. A dead
    /// letter gets its origin, and no delay level, so that it is not delayed if it is resent.
    static MessageProperties retried(MessageProperties given, Decision.Accept accept) {
        var editor = WaitingMessage.withoutDelay(given).edit();
        accept.schedule()
                .ifPresent(schedule -> editor.set(PropertyNames.DELAY_LEVEL, Integer.toString(schedule.level())));
        if (Names.isDeadLetterTopic(accept.topic().name())) {
            given.get(PropertyNames.RETRY_TOPIC)
                    .ifPresent(topic -> editor.setFromClient(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, topic));
            given.get(PropertyNames.ORIGIN_MESSAGE_ID)
                    .ifPresent(id -> editor.setFromClient(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID, id));
        }
        return editor.build();
    }

    /// Omits as much of a dead letter's origin as does not fit. If it were rejected instead, the failed message
    /// would block an ordered group's queue.
    static MessageProperties fittedTo(String topic, MessageProperties properties) {
        if (!Names.isDeadLetterTopic(topic)) return properties;
        var left = properties;
        for (var name : ORIGIN)
            if (left.encodedBytes() > MessageProperties.MAX_BYTES)
                left = left.edit().remove(name).build();
        return left;
    }

    /// Omits informational properties if the dead letter would exceed a record. It keeps the topic that a redrive
    /// needs.
    static MessageDraft fittedToRecord(MessageDraft letter, MessageWriter writer) {
        return writer.fitted(writer.fittedWithout(
                letter,
                PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
                PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
                PropertyNames.ORIGIN_MESSAGE_ID));
    }
}
