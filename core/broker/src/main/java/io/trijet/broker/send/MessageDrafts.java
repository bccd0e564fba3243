// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.environment.Clock;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Request;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Names;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.shard.transaction.HalfMessages;
import java.util.ArrayList;
import java.util.List;

/// Builds the messages to store for an accepted send, a single one or each of a batch, with the properties that the
/// broker adds.
///
/// Owned by the shard's lane.
final class MessageDrafts {
    /// The properties that tell where a dead letter came from, least important first.
    private static final List<String> ORIGIN = List.of(
            PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
            PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
            PropertyNames.ORIGIN_MESSAGE_ID,
            PropertyNames.RETRY_TOPIC);

    private final BrokerProperties brokerProperties;
    private final Limits limits;
    private final Clock clock;

    MessageDrafts(BrokerProperties brokerProperties, Limits limits, Clock clock) {
        this.brokerProperties = brokerProperties;
        this.limits = limits;
        this.clock = clock;
    }

    /// Thrown if a message is found to be invalid only after its batch is unpacked, or after the broker's own
    /// properties are added.
    static final class IllegalMessageException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient SendRules.Illegal illegal;

        IllegalMessageException(SendRules.Illegal illegal) {
            super(illegal.why());
            this.illegal = illegal;
        }

        SendRules.Illegal illegal() {
            return illegal;
        }
    }

    /// Returns the messages to store for a send. Throws `IllegalMessageException` for an invalid message, and
    /// `MalformedMessageException` for a batch that cannot be unpacked.
    List<MessageDraft> of(Request.Send send, WireHost bornHost, Decision.Accept accept, int queueId) {
        var topic = accept.topic().name();
        if (send.isBatch()) return batch(send, bornHost, accept, queueId);
        var given = Names.isRetryTopic(send.topic()) ? retried(send.properties(), accept) : send.properties();
        var stamped = brokerProperties.on(given);
        var part = new BatchBody.Part(
                send.flag(), send.body(), Names.isDeadLetterTopic(topic) ? fitted(stamped) : stamped);
        var message = draft(send, bornHost, topic, queueId, part);
        if (SendRules.isHalf(send)) return List.of(checked(HalfMessages.half(message)));
        if (accept.schedule().isEmpty()) return List.of(message);
        return List.of(checked(WaitingMessage.of(message, accept.schedule().get())));
    }

    /// Returns the properties of a message that a consumer failed to process. A retry gets its delay level. A dead
    /// letter gets its origin, and no delay level, so that it is not delayed if it is resent.
    private static MessageProperties retried(MessageProperties given, Decision.Accept accept) {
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
    private static MessageProperties fitted(MessageProperties properties) {
        var left = properties;
        for (var name : ORIGIN)
            if (left.encodedBytes() > MessageProperties.MAX_BYTES)
                left = left.edit().remove(name).build();
        return left;
    }

    private List<MessageDraft> batch(Request.Send send, WireHost bornHost, Decision.Accept accept, int queueId) {
        var parts = BatchBody.split(send.body(), limits.batchMessages());
        var drafts = new ArrayList<MessageDraft>(parts.size());
        long nowMillis = clock.wallMillis();
        for (var part : parts) {
            var illegal = SendRules.illegalPart(part.properties(), accept, limits, nowMillis);
            if (illegal != null) throw new IllegalMessageException(illegal);
            var stamped = new BatchBody.Part(part.flag(), part.body(), brokerProperties.on(part.properties()));
            drafts.add(draft(send, bornHost, accept.topic().name(), queueId, stamped));
        }
        return drafts;
    }

    private static MessageDraft draft(
            Request.Send send, WireHost bornHost, String topic, int queueId, BatchBody.Part part) {
        return checked(new MessageDraft(
                topic,
                queueId,
                part.flag(),
                send.sysFlag(),
                send.bornTimestamp(),
                bornHost,
                send.reconsumeTimes(),
                0,
                part.properties(),
                part.body()));
    }

    private static MessageDraft checked(MessageDraft message) {
        int bytes = message.properties().encodedBytes();
        if (bytes <= MessageProperties.MAX_BYTES) return message;
        throw new IllegalMessageException(new SendRules.Illegal(
                RejectedSends.Reason.TOO_LARGE,
                "the properties have " + bytes + " bytes including the broker's own; at most "
                        + MessageProperties.MAX_BYTES + " can be stored"));
    }
}
