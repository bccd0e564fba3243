// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.grpc.wire.AckMessageEntry;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.AckMessageResultEntry;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationResponse;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueResponse;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import java.util.List;
import java.util.function.Consumer;

/// Calls of consumers about messages that they got: done, later, or never again. Any thread.
final class Consuming {
    private static final int NEVER_AGAIN = -1;

    private final BrokerCalls broker;
    private final Renewals renewals;

    Consuming(BrokerCalls broker, Sessions sessions) {
        this.broker = broker;
        renewals = sessions.renewals();
    }

    void acknowledge(AckMessageRequest request, Caller caller, Consumer<AckMessageResponse> reply) {
        var fault = Entries.fault(request.getEntriesCount());
        if (fault.isPresent()) {
            reply.accept(AckMessageResponse.newBuilder().setStatus(fault.get()).build());
            return;
        }
        Entries.<AckMessageEntry, Status>process(
                request.getEntriesList(),
                (entry, result) -> acknowledge(request, entry, caller, result),
                statuses -> reply.accept(acknowledged(request.getEntriesList(), statuses)));
    }

    private static AckMessageResponse acknowledged(List<AckMessageEntry> entries, List<Status> statuses) {
        var response = AckMessageResponse.newBuilder().setStatus(Entries.summary(statuses));
        for (int i = 0; i < entries.size(); i++)
            response.addEntries(AckMessageResultEntry.newBuilder()
                    .setMessageId(entries.get(i).getMessageId())
                    .setReceiptHandle(entries.get(i).getReceiptHandle())
                    .setStatus(statuses.get(i)));
        return response.build();
    }

    private void acknowledge(AckMessageRequest request, AckMessageEntry entry, Caller caller, Consumer<Status> reply) {
        var handle = Handle.read(entry.getReceiptHandle());
        if (handle.isEmpty()) {
            reply.accept(invalid(entry.getReceiptHandle()));
            return;
        }
        var held = new Held(request.getGroup().getName(), request.getTopic().getName(), handle.get());
        renewals.forget(caller, held);
        broker.ask(
                caller,
                handle.get().broker(),
                new Question(RequestCode.ACK_MESSAGE, held.fields().build(), Response.NO_BODY),
                answer -> reply.accept(Replies.of(answer)));
    }

    private static Status invalid(String handle) {
        return Replies.status(Code.INVALID_RECEIPT_HANDLE, "no receipt handle is '" + handle + "'");
    }

    void changeTime(
            ChangeInvisibleDurationRequest request, Caller caller, Consumer<ChangeInvisibleDurationResponse> reply) {
        var handle = Handle.read(request.getReceiptHandle());
        if (handle.isEmpty()) {
            reply.accept(ChangeInvisibleDurationResponse.newBuilder()
                    .setStatus(invalid(request.getReceiptHandle()))
                    .build());
            return;
        }
        var held = new Held(request.getGroup().getName(), request.getTopic().getName(), handle.get());
        renewals.forget(caller, held);
        var fields = held.fields()
                .add("invisibleTime", Times.millis(request.getInvisibleDuration()))
                .build();
        broker.ask(
                caller,
                handle.get().broker(),
                new Question(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, fields, Response.NO_BODY),
                answer -> {
                    var response = ChangeInvisibleDurationResponse.newBuilder().setStatus(Replies.of(answer));
                    if (response.getStatus().getCode() == Code.OK)
                        response.setReceiptHandle(handle.get()
                                .changed(answer.orElseThrow().fields())
                                .write());
                    reply.accept(response.build());
                });
    }

    /// Only who still has the message gives it up; else another consumer got it, or it was done before. That is as
    /// good:
    /// the client asks until it hears so, and its next message in order waits for it.
    void bury(
            ForwardMessageToDeadLetterQueueRequest request,
            Caller caller,
            Consumer<ForwardMessageToDeadLetterQueueResponse> reply) {
        var handle = Handle.read(request.getReceiptHandle());
        if (handle.isEmpty()) {
            reply.accept(buried(invalid(request.getReceiptHandle())));
            return;
        }
        var held = new Held(request.getGroup().getName(), request.getTopic().getName(), handle.get());
        renewals.renew(caller, held, answer -> {
            var status = Replies.of(answer);
            if (status.getCode() == Code.OK) copy(request, handle.get(), caller, reply);
            else reply.accept(buried(unlessSpent(status)));
        });
    }

    private static Status unlessSpent(Status status) {
        return status.getCode() == Code.INVALID_RECEIPT_HANDLE ? Replies.OK : status;
    }

    /// First the copy, then the end of the delivery: if the second fails the message comes again, and is not lost.
    private void copy(
            ForwardMessageToDeadLetterQueueRequest request,
            Handle handle,
            Caller caller,
            Consumer<ForwardMessageToDeadLetterQueueResponse> reply) {
        var fields = Fields.builder()
                .add("offset", handle.physicalOffset())
                .add("group", request.getGroup().getName())
                .add("delayLevel", NEVER_AGAIN)
                .add("originTopic", request.getTopic().getName())
                .add("originMsgId", request.getMessageId())
                .build();
        broker.ask(
                caller,
                handle.broker(),
                new Question(RequestCode.CONSUMER_SEND_MSG_BACK, fields, Response.NO_BODY),
                answer -> {
                    var status = Replies.of(answer);
                    if (status.getCode() != Code.OK) {
                        reply.accept(buried(status));
                        return;
                    }
                    var ack = AckMessageRequest.newBuilder()
                            .setGroup(request.getGroup())
                            .setTopic(request.getTopic())
                            .build();
                    var entry = AckMessageEntry.newBuilder()
                            .setReceiptHandle(request.getReceiptHandle())
                            .build();
                    acknowledge(ack, entry, caller, done -> reply.accept(buried(unlessSpent(done))));
                });
    }

    private static ForwardMessageToDeadLetterQueueResponse buried(Status status) {
        return ForwardMessageToDeadLetterQueueResponse.newBuilder()
                .setStatus(status)
                .build();
    }
}
