// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.RejectedSends.Reason;
import io.trijet.broker.send.SendRules.Decision;
import io.trijet.environment.Clock;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Request;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.shard.transaction.HalfMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Builds the messages to store for an accepted send, a single one or each of a batch, with the properties that the
/// broker adds.
///
/// Owned by the shard's lane.
final class MessageDrafts {
    private final BrokerProperties brokerProperties;
    private final Limits limits;
    private final Clock clock;

    MessageDrafts(BrokerProperties brokerProperties, Limits limits, Clock clock) {
        this.brokerProperties = brokerProperties;
        this.limits = limits;
        this.clock = clock;
    }

    /// Returns the messages to store for a producer's send.
    List<MessageDraft> of(Request.Send send, WireHost bornHost, Decision.Accept accept, int queueId)
            throws IllegalMessageException {
        if (send.isBatch())
            return ofBatch(send, bornHost, accept, queueId, () -> BatchBody.split(send.body(), limits.batchMessages()));
        var message = single(send, send.properties(), bornHost, accept, queueId);
        return List.of(SendRules.isHalf(send) ? checked(HalfMessages.half(message)) : scheduled(message, accept));
    }

    /// Returns the message to store for a send to a retry topic. It is never a half message, because its transaction
    /// has ended.
    MessageDraft ofRetry(Request.Send send, WireHost bornHost, Decision.Accept accept, int queueId)
            throws IllegalMessageException {
        var properties = FailedMessages.retried(send.properties(), accept);
        return scheduled(single(send, properties, bornHost, accept, queueId), accept);
    }

    private MessageDraft single(
            Request.Send send, MessageProperties given, WireHost bornHost, Decision.Accept accept, int queueId)
            throws IllegalMessageException {
        var topic = accept.topic().name();
        var properties = FailedMessages.fittedTo(topic, brokerProperties.on(given));
        return draft(send, bornHost, topic, queueId, new BatchBody.Part(send.flag(), send.body(), properties));
    }

    private static MessageDraft scheduled(MessageDraft message, Decision.Accept accept) throws IllegalMessageException {
        return accept.schedule().isEmpty()
                ? message
                : checked(WaitingMessage.of(message, accept.schedule().get()));
    }

    /// Returns the messages to store for those parts of a batch that `source` unpacks.
    List<MessageDraft> ofBatch(
            Request.Send send,
            WireHost bornHost,
            Decision.Accept accept,
            int queueId,
            Supplier<List<BatchBody.Part>> source)
            throws IllegalMessageException {
        var parts = unpacked(source);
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

    private static List<BatchBody.Part> unpacked(Supplier<List<BatchBody.Part>> source) throws IllegalMessageException {
        try {
            return source.get();
        } catch (MalformedMessageException e) {
            throw new IllegalMessageException(SendRules.illegal(Reason.OTHER, String.valueOf(e.getMessage())));
        }
    }

    private static MessageDraft draft(
            Request.Send send, WireHost bornHost, String topic, int queueId, BatchBody.Part part)
            throws IllegalMessageException {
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

    private static MessageDraft checked(MessageDraft message) throws IllegalMessageException {
        int bytes = message.properties().encodedBytes();
        if (bytes <= MessageProperties.MAX_BYTES) return message;
        throw new IllegalMessageException(SendRules.illegal(
                Reason.TOO_LARGE,
                "the properties have " + bytes + " bytes including the broker's own; at most "
                        + MessageProperties.MAX_BYTES + " can be stored"));
    }
}
