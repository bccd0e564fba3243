// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.RecallHandle;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Takes back delayed messages. Any thread.
///
/// A client that heard no answer has sent its message again, perhaps to another broker name: all are asked for copies.
final class Recalling {
    private final BrokerCalls broker;

    Recalling(BrokerCalls broker) {
        this.broker = broker;
    }

    void recall(RecallMessageRequest request, Caller caller, Consumer<RecallMessageResponse> reply) {
        var known = RecallHandle.decode(request.getRecallHandle());
        if (known.isEmpty()) {
            reply.accept(RecallMessageResponse.newBuilder()
                    .setStatus(Replies.status(Code.BAD_REQUEST, "recall handle is invalid"))
                    .build());
            return;
        }
        var handle = known.get();
        Consumer<Status> tell = status -> reply.accept(RecallMessageResponse.newBuilder()
                .setStatus(status)
                .setMessageId(handle.uniqueKey())
                .build());
        var topic = request.getTopic().getName();
        ask(topic, handle, caller, answer -> {
            var status = Replies.of(answer);
            var others = broker.brokerNames().stream()
                    .filter(name -> !name.equals(handle.brokerName()))
                    .toList();
            if (status.getCode() == Code.OK) recallCopies(topic, handle, others, caller, tell);
            else tell.accept(status);
        });
    }

    /// One broker name after the other: most clusters have few.
    private void recallCopies(
            String topic, RecallHandle handle, List<String> names, Caller caller, Consumer<Status> tell) {
        if (names.isEmpty()) {
            tell.accept(Replies.OK);
            return;
        }
        var copy = new RecallHandle(handle.topic(), names.getFirst(), handle.dueMillis(), handle.uniqueKey());
        ask(topic, copy, caller, answer -> {
            boolean hasNone = answer.isPresent() && answer.get().code() == ResponseCode.ILLEGAL_OPERATION;
            var status = hasNone ? Replies.OK : Replies.of(answer);
            if (status.getCode() == Code.OK) recallCopies(topic, handle, names.subList(1, names.size()), caller, tell);
            else tell.accept(status);
        });
    }

    private void ask(String topic, RecallHandle handle, Caller caller, Consumer<Optional<Frame>> whenKnown) {
        var fields = Fields.builder()
                .add("producerGroup", topic)
                .add("topic", topic)
                .add("recallHandle", handle.encode())
                .add("bname", handle.brokerName())
                .build();
        broker.ask(
                caller,
                handle.brokerName(),
                new Question(RequestCode.RECALL_MESSAGE, fields, Response.NO_BODY),
                whenKnown);
    }
}
