// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.EndTransactionResponse;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.SendResultEntry;
import io.trijet.grpc.wire.TransactionResolution;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.name.Names;
import io.trijet.shard.topic.KeyPlacement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Calls of producers: to store messages, to decide transactions, to take back delayed messages. Any thread.
final class Producing {
    /// The broker chooses among its queues.
    private static final int ANY_QUEUE = -1;

    private record Place(String broker, int queueId) {}

    private final BrokerCalls broker;
    private final Routes routes;
    private final TopicTypes types;
    private final MessageRules rules;
    private final Recalling recalling;
    private final AtomicInteger turn = new AtomicInteger();

    Producing(BrokerCalls broker, Routes routes, TopicTypes types, MessageRules rules) {
        this.broker = broker;
        this.routes = routes;
        this.types = types;
        this.rules = rules;
        recalling = new Recalling(broker);
    }

    /// One after the other: clients send one in each call.
    void send(SendMessageRequest request, Caller caller, Consumer<SendMessageResponse> reply) {
        var fault = request.getMessagesCount() == 0
                ? Optional.of(Replies.status(Code.MESSAGE_CORRUPTED, "no message to send"))
                : Entries.fault(request.getMessagesCount());
        if (fault.isPresent()) {
            reply.accept(SendMessageResponse.newBuilder().setStatus(fault.get()).build());
            return;
        }
        Entries.<Message, SendResultEntry>process(
                request.getMessagesList(),
                (message, result) -> send(message, caller, result),
                entries -> reply.accept(sent(entries)));
    }

    private static SendMessageResponse sent(List<SendResultEntry> entries) {
        return SendMessageResponse.newBuilder()
                .setStatus(Entries.summary(
                        entries.stream().map(SendResultEntry::getStatus).toList()))
                .addAllEntries(entries)
                .build();
    }

    private void send(Message message, Caller caller, Consumer<SendResultEntry> reply) {
        var id = message.getSystemProperties().getMessageId();
        var topic = message.getTopic().getName();
        var fault =
                rules.fault(message, System.currentTimeMillis()).or(() -> types.fault(topic, Messages.typeOf(message)));
        if (fault.isPresent()) {
            reply.accept(SendResultEntry.newBuilder()
                    .setStatus(fault.get())
                    .setMessageId(id)
                    .build());
            return;
        }
        routes.queuesOf(topic, caller, found -> {
            var place = place(message, found.placement());
            if (place.isEmpty()) {
                var status = found.queues().isEmpty()
                        ? found.status()
                        : Replies.status(Code.FORBIDDEN, "topic " + topic + " has no queue that may be written");
                reply.accept(SendResultEntry.newBuilder()
                        .setStatus(status)
                        .setMessageId(id)
                        .build());
            } else {
                broker.ask(
                        caller,
                        place.get().broker,
                        question(message, place.get()),
                        answer -> reply.accept(entry(id, place.get(), answer)));
            }
        });
    }

    /// Messages of one message group always go to the same queue; the others to each broker name in turn.
    private Optional<Place> place(Message message, KeyPlacement placement) {
        var open = placement.current().ranges();
        if (open.isEmpty()) return Optional.empty();
        var system = message.getSystemProperties();
        if (!system.hasMessageGroup()) {
            var next = open.get(Math.floorMod(turn.getAndIncrement(), open.size()));
            return Optional.of(new Place(next.broker(), ANY_QUEUE));
        }
        var slot = placement.place(system.getMessageGroup());
        return Optional.of(new Place(slot.broker(), slot.queueId()));
    }

    /// The short form of a send (RocketMQ: `SendMessageRequestHeaderV2`).
    private static Question question(Message message, Place place) {
        var topic = message.getTopic().getName();
        var fields = Fields.builder()
                .add("a", topic)
                .add("b", topic)
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 0)
                .add("e", place.queueId)
                .add("f", Messages.sysFlag(message))
                .add("g", Times.millis(message.getSystemProperties().getBornTimestamp()))
                .add("h", 0)
                .add("i", Messages.properties(message).encodedText())
                .add("j", 0)
                .add("n", place.broker)
                .build();
        return new Question(RequestCode.SEND_MESSAGE_V2, fields, Messages.body(message));
    }

    private static SendResultEntry entry(String id, Place place, Optional<Frame> answer) {
        var entry = SendResultEntry.newBuilder().setStatus(Replies.of(answer)).setMessageId(id);
        if (answer.isEmpty() || answer.get().code() != ResponseCode.SUCCESS) return entry.build();
        var fields = answer.get().fields();
        var offset = fields.get("queueOffset");
        var stored = fields.get("msgId");
        var recall = fields.get("recallHandle");
        if (offset != null) entry.setOffset(Long.parseLong(offset));
        if (stored != null && offset != null)
            entry.setTransactionId(new TransactionId(
                            place.broker,
                            Long.parseLong(offset),
                            MessageId.parse(stored).physicalOffset())
                    .write());
        if (recall != null) entry.setRecallHandle(recall);
        return entry.build();
    }

    void endTransaction(EndTransactionRequest request, Caller caller, Consumer<EndTransactionResponse> reply) {
        var transaction = TransactionId.read(request.getTransactionId());
        if (transaction.isEmpty()) {
            reply.accept(EndTransactionResponse.newBuilder()
                    .setStatus(Replies.status(
                            Code.INVALID_TRANSACTION_ID, "no transaction is '" + request.getTransactionId() + "'"))
                    .build());
            return;
        }
        boolean isCommit = request.getResolution() == TransactionResolution.COMMIT;
        boolean isRollback = request.getResolution() == TransactionResolution.ROLLBACK;
        int outcome = isCommit
                ? MessageSysFlag.TRANSACTION_COMMIT
                : isRollback ? MessageSysFlag.TRANSACTION_ROLLBACK : MessageSysFlag.TRANSACTION_NONE;
        var topic = request.getTopic().getName();
        var fields = Fields.builder()
                .add("topic", topic)
                .add("producerGroup", topic)
                .add("tranStateTableOffset", transaction.get().queueOffset())
                .add("commitLogOffset", transaction.get().physicalOffset())
                .add("commitOrRollback", outcome)
                .add("fromTransactionCheck", false)
                .add("msgId", request.getMessageId())
                .add("transactionId", request.getTransactionId())
                .build();
        broker.ask(
                caller,
                transaction.get().broker(),
                new Question(RequestCode.END_TRANSACTION, fields, Response.NO_BODY),
                answer -> reply.accept(EndTransactionResponse.newBuilder()
                        .setStatus(Replies.of(answer))
                        .build()));
    }

    void recall(RecallMessageRequest request, Caller caller, Consumer<RecallMessageResponse> reply) {
        recalling.recall(request, caller, reply);
    }
}
