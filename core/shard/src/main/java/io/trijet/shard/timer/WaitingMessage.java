// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.TimerKey;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// A pending delayed message as it is stored in the log: under a system topic, with the real topic and the delivery
/// time in its properties, as in RocketMQ (`HookUtils`, `TimerMessageStore`).
///
/// The record that ends its wait refers to its position by `preparedTransactionOffset`: the delivered message, a copy
/// later in the log, or the marker that it was recalled. No client can set that field. Pure.
public final class WaitingMessage {
    private static final String[] DELAYS = {
        PropertyNames.DELAY_LEVEL,
        PropertyNames.TIMER_DELAY_SECONDS,
        PropertyNames.TIMER_DELAY_MILLIS,
        PropertyNames.TIMER_DELIVER_MILLIS
    };

    private WaitingMessage() {}

    /// Whether the sender asks for a delay, or for a time.
    public static boolean isAskedFor(MessageProperties properties) {
        return properties.containsAny(DELAYS);
    }

    /// Whether messages of this topic may wait.
    public static boolean isTopic(String topic) {
        return topic.equals(Names.SCHEDULE_TOPIC) || topic.equals(Names.TIMER_TOPIC);
    }

    /// How a message is stored that is delivered later.
    public static MessageDraft of(MessageDraft message, Schedule schedule) {
        boolean hasLevel = schedule.level() > 0;
        var properties = message.properties()
                .edit()
                .set(PropertyNames.REAL_TOPIC, message.topic())
                .set(PropertyNames.REAL_QUEUE_ID, Integer.toString(message.queueId()))
                .set(PropertyNames.TIMER_DUE_MILLIS, Long.toString(schedule.dueMillis()))
                .build();
        return hasLevel
                ? message.movedTo(Names.SCHEDULE_TOPIC, schedule.level() - 1, properties)
                : message.movedTo(Names.TIMER_TOPIC, 0, properties);
    }

    /// The properties without those that request a delay.
    public static MessageProperties withoutDelay(MessageProperties properties) {
        if (!isAskedFor(properties)) return properties;
        var editor = properties.edit();
        for (var name : DELAYS) editor.remove(name);
        return editor.build();
    }

    /// What consumers get when the time has come, with the delay that was asked for: they may go by it.
    /// `position` is where the waiting one stands.
    public static MessageDraft delivered(StoredMessage waiting, long position) {
        var properties = waiting.properties();
        var topic = properties.get(PropertyNames.REAL_TOPIC).orElseThrow();
        int queueId =
                Integer.parseInt(properties.get(PropertyNames.REAL_QUEUE_ID).orElseThrow());
        return successor(waiting, position, topic, queueId, properties, waiting.body());
    }

    /// The same message once more, so that the log can let go of the old one.
    public static MessageDraft again(StoredMessage waiting, long position) {
        return successor(waiting, position, waiting.topic(), waiting.queueId(), waiting.properties(), waiting.body());
    }

    /// The note that it is never delivered.
    public static MessageDraft recalled(StoredMessage waiting, long position) {
        var due = waiting.properties().get(PropertyNames.TIMER_DUE_MILLIS).orElseThrow();
        var key = waiting.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
        var properties = MessageProperties.NONE
                .edit()
                .set(PropertyNames.TIMER_DUE_MILLIS, due)
                .setFromClient(PropertyNames.TIMER_RECALLED_KEY, key)
                .build();
        var nothing = MemorySegment.ofArray(new byte[0]);
        return successor(waiting, position, waiting.topic(), waiting.queueId(), properties, nothing);
    }

    private static MessageDraft successor(
            StoredMessage waiting,
            long position,
            String topic,
            int queueId,
            MessageProperties properties,
            MemorySegment body) {
        return new MessageDraft(
                topic,
                queueId,
                waiting.flag(),
                waiting.sysFlag() & ~MessageSysFlag.TRANSACTION_MASK,
                waiting.bornTimestamp(),
                waiting.bornHost(),
                waiting.reconsumeTimes(),
                position,
                properties,
                body);
    }

    /// The timer of a message at `position`, if it waits.
    public static Optional<TimerKey> timer(String topic, long position, MessageProperties properties) {
        if (!isTopic(topic) || !properties.contains(PropertyNames.REAL_TOPIC)) return Optional.empty();
        return due(properties).map(due -> new TimerKey(due, position));
    }

    /// The timer that a message ends; 0 stands for no reference.
    public static Optional<TimerKey> ended(int sysFlag, long reference, MessageProperties properties) {
        boolean isTransaction = (sysFlag & MessageSysFlag.TRANSACTION_MASK) != 0;
        if (reference <= 0 || isTransaction) return Optional.empty();
        return due(properties).map(due -> new TimerKey(due, reference));
    }

    /// What is not written by a broker may have anything there.
    private static Optional<Long> due(MessageProperties properties) {
        try {
            return properties.get(PropertyNames.TIMER_DUE_MILLIS).map(Long::parseLong);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
