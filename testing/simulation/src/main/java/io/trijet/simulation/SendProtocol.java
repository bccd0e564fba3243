// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.Stream;

/// Encodes sends as the official client does, and interprets the responses for a producer.
final class SendProtocol {
    /// Total timeout of a send in the official client.
    static final long TIMEOUT_NANOS = 3_000 * RunPlan.MILLI;

    private SendProtocol() {}

    /// One message before it is sent.
    @SuppressWarnings("ArrayRecordComponent")
    record Draft(String id, byte[] body) {}

    /// Content of one request: one message, or a batch.
    record Load(QueueId queue, List<Draft> drafts) {
        Load {
            drafts = List.copyOf(drafts);
        }
    }

    /// Builds the send request for a transaction's half message.
    static SimulatedClient.RequestSpec halfRequest(Load load, String producerGroup, int queues, long bornNanos) {
        var half = properties(load.drafts.getFirst())
                .with(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, producerGroup);
        return request(load, half, queues, bornNanos);
    }

    static SimulatedClient.RequestSpec request(Load load, int queues, long bornNanos) {
        boolean isBatch = load.drafts.size() > 1;
        return request(load, isBatch ? MessageProperties.NONE : properties(load.drafts.getFirst()), queues, bornNanos);
    }

    /// Builds a send request with the given message properties instead of the default ones.
    static SimulatedClient.RequestSpec request(Load load, MessageProperties properties, int queues, long bornNanos) {
        boolean isBatch = load.drafts.size() > 1;
        var first = load.drafts.getFirst();
        var fields = Fields.builder()
                .add("a", "producers")
                .add("b", load.queue.topic())
                .add("c", "TBW102")
                .add("d", queues)
                .add("e", load.queue.queueId())
                .add(
                        "f",
                        properties.contains(PropertyNames.TRANSACTION_PREPARED)
                                ? MessageSysFlag.TRANSACTION_PREPARED
                                : 0)
                .add("g", bornNanos / RunPlan.MILLI)
                .add("h", 0)
                .add("i", properties.encodedText())
                .add("j", 0)
                .add("k", "false")
                .add("m", Boolean.toString(isBatch))
                .add("n", load.queue.broker())
                .build();
        int code = isBatch ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2;
        var body = isBatch ? BatchBody.encode(parts(load)) : MemorySegment.ofArray(first.body);
        return new SimulatedClient.RequestSpec(code, fields, body, TIMEOUT_NANOS);
    }

    static SendOutcome outcome(SimulatedClient.Reply reply) {
        return switch (reply) {
            case SimulatedClient.Reply.NotSent ignored -> SendOutcome.FAIL;
            case SimulatedClient.Reply.Lost ignored -> SendOutcome.UNKNOWN;
            case SimulatedClient.Reply.Answered(var frame) ->
                switch (frame.code()) {
                    case ResponseCode.SUCCESS -> SendOutcome.OK;
                    case ResponseCode.FLUSH_DISK_TIMEOUT,
                            ResponseCode.SLAVE_NOT_AVAILABLE,
                            ResponseCode.FLUSH_SLAVE_TIMEOUT -> SendOutcome.STORED;
                    default -> SendOutcome.FAIL;
                };
        };
    }

    /// Returns the queue offset of the first message, or -1 if the reply has none.
    static long queueOffset(SimulatedClient.Reply reply) {
        if (!(reply instanceof SimulatedClient.Reply.Answered(var frame))) return -1;
        var text = frame.fields().get("queueOffset");
        return text == null ? -1 : Long.parseLong(text);
    }

    /// Returns the message's physical offset, which the producer needs to end its transaction, or -1 if the reply
    /// has none.
    static long physicalOffset(SimulatedClient.Reply reply) {
        if (!(reply instanceof SimulatedClient.Reply.Answered(var frame))) return -1;
        var text = frame.fields().get("msgId");
        return text == null ? -1 : MessageId.parse(text).physicalOffset();
    }

    /// Returns the log position of each message, or an empty list if the reply has none.
    static List<Long> positions(SimulatedClient.Reply reply) {
        if (!(reply instanceof SimulatedClient.Reply.Answered(var frame))) return List.of();
        var text = frame.fields().get("msgId");
        if (text == null) return List.of();
        return Stream.of(text.split(",", -1))
                .map(id -> MessageId.parse(id).physicalOffset() & MessageBodies.POSITION)
                .toList();
    }

    private static List<BatchBody.Part> parts(Load load) {
        return load.drafts.stream()
                .map(draft -> new BatchBody.Part(0, MemorySegment.ofArray(draft.body), properties(draft)))
                .toList();
    }

    private static MessageProperties properties(Draft draft) {
        return MessageProperties.NONE
                .with(PropertyNames.UNIQUE_KEY, draft.id)
                .with(PropertyNames.KEYS, draft.id)
                .with(PropertyNames.WAIT, "true");
    }
}
