// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.AckMessageResultEntry;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationResponse;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueResponse;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Limits;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.BatchAck;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.Entries;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import io.trijet.shard.request.GoneMessages;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Handles consumers' calls about received messages: acknowledge, change the invisible time, or dead-letter. Owned by
/// the session lane.
public record Consuming(BrokerRequests broker, Renewals renewals, Limits limits) {
    /// The delay level that sends a message straight to the dead-letter queue.
    private static final int DEAD_LETTER_LEVEL = -1;

    /// A message to acknowledge, with its entry in the response.
    private record Entry(UnackedMessage message, AckMessageResultEntry.Builder result) {}

    /// Acknowledges the call's messages, with one request and one log record per shard.
    public void acknowledge(AckMessageRequest request, Call call) {
        var fault = Entries.fault(request.getEntriesCount()).or(() -> nameFault(request));
        if (fault.isPresent()) {
            call.reject(fault.get());
            return;
        }
        var response = AckMessageResponse.newBuilder();
        var byBroker = new LinkedHashMap<String, List<Entry>>();
        for (var entry : request.getEntriesList()) {
            var result = response.addEntriesBuilder()
                    .setMessageId(entry.getMessageId())
                    .setReceiptHandle(entry.getReceiptHandle());
            var held = UnackedMessage.of(request.getGroup(), request.getTopic(), entry.getReceiptHandle());
            if (held.isEmpty()) result.setStatus(invalid(entry.getReceiptHandle()));
            else
                byBroker.computeIfAbsent(held.get().handle().broker(), _ -> new ArrayList<>())
                        .add(new Entry(held.get(), result));
        }
        if (byBroker.isEmpty()) answer(response, call);
        // Results arrive in later tasks, so the callbacks cannot modify the map during this loop.
        byBroker.forEach((name, entries) -> acknowledge(name, entries, call, () -> {
            byBroker.remove(name);
            if (byBroker.isEmpty()) answer(response, call);
        }));
    }

    /// Limits the names, because the request to the leader repeats them for each entry.
    private Optional<Status> nameFault(AckMessageRequest request) {
        return NameRules.validateLengths(
                        request.getGroup().getName(), request.getTopic().getName(), limits)
                .map(why -> Statuses.of(Code.BAD_REQUEST, why.message()));
    }

    private void acknowledge(String brokerName, List<Entry> entries, Call call, Runnable then) {
        for (var entry : entries) renewals.forget(call.caller(), entry.message);
        Request.Encodable request = entries.size() == 1
                ? entries.getFirst().message.acknowledge()
                : new Request.AcknowledgeBatch(new BatchAck(
                        brokerName,
                        entries.stream()
                                .map(entry -> entry.message.batchEntry())
                                .toList()));
        broker.send(call, brokerName, request, result -> {
            for (int i = 0; i < entries.size(); i++) {
                if (result.code() == ResponseCode.SUCCESS)
                    renewals.confirmations().onAcknowledged(entries.get(i).message);
                boolean isSpent = result instanceof Result.Acknowledged(var spent) && spent.get(i);
                entries.get(i)
                        .result
                        .setStatus(
                                isSpent
                                        ? Statuses.of(
                                                Code.INVALID_RECEIPT_HANDLE, "the receipt handle is no longer valid")
                                        : Statuses.of(result));
            }
            then.run();
        });
    }

    private static void answer(AckMessageResponse.Builder response, Call call) {
        var statuses = response.getEntriesBuilderList().stream()
                .map(AckMessageResultEntry.Builder::getStatus)
                .toList();
        call.answer(response.setStatus(Statuses.summary(statuses)).build());
    }

    private static Status invalid(String handle) {
        return Statuses.of(Code.INVALID_RECEIPT_HANDLE, "invalid receipt handle '" + handle + "'");
    }

    public void changeTime(ChangeInvisibleDurationRequest request, Call call) {
        var held = UnackedMessage.of(request.getGroup(), request.getTopic(), request.getReceiptHandle())
                .orElse(null);
        if (held == null) {
            call.reject(invalid(request.getReceiptHandle()));
            return;
        }
        renewals.forget(call.caller(), held);
        broker.send(
                call, held.handle().broker(), held.retryAfter(Times.millis(request.getInvisibleDuration())), result -> {
                    var response = ChangeInvisibleDurationResponse.newBuilder().setStatus(Statuses.of(result));
                    if (result instanceof Result.Invisible times)
                        response.setReceiptHandle(held.handle().changed(times).write());
                    call.answer(response.build());
                });
    }

    /// Moves a message to the dead-letter queue in three steps. It extends the invisible time to verify that the
    /// consumer still holds the message, copies the message, and acknowledges the original. If the last step fails,
    /// the message is redelivered, not lost.
    public void deadLetter(ForwardMessageToDeadLetterQueueRequest request, Call call) {
        var held = UnackedMessage.of(request.getGroup(), request.getTopic(), request.getReceiptHandle())
                .orElse(null);
        if (held == null) {
            call.reject(invalid(request.getReceiptHandle()));
            return;
        }
        var copy = new Request.SendBack(
                held.handle().physicalOffset(),
                held.group(),
                DEAD_LETTER_LEVEL,
                Optional.of(held.topic()),
                OptionalInt.empty());
        deadLetter(
                held,
                List.<Request.Encodable>of(held.hideFor(HeldMessages.RENEWED_MILLIS), copy, held.acknowledge())
                        .iterator(),
                call);
    }

    /// Runs the remaining dead-letter steps in order. A stale receipt handle counts as success, because the message
    /// was already handled or has gone to another consumer. An error would make the client retry forever, and block
    /// its next ordered message. For the same reason, a message that has expired is released instead of copied; the
    /// leader then counts it as dropped.
    private void deadLetter(UnackedMessage held, Iterator<Request.Encodable> steps, Call call) {
        broker.send(call, held.handle().broker(), steps.next(), result -> {
            if (result.code() == ResponseCode.SUCCESS && steps.hasNext()) {
                deadLetter(held, steps, call);
                return;
            }
            if (GoneMessages.isGone(result)) {
                deadLetter(held, List.<Request.Encodable>of(held.hideFor(0)).iterator(), call);
                return;
            }
            var status = result.code() == ResponseCode.NO_MESSAGE ? Statuses.OK : Statuses.of(result);
            if (status.getCode() == Code.OK) renewals.forget(call.caller(), held);
            call.answer(ForwardMessageToDeadLetterQueueResponse.newBuilder()
                    .setStatus(status)
                    .build());
        });
    }
}
