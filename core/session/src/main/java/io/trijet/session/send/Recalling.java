// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.send;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.Statuses;
import java.util.Iterator;
import java.util.LinkedHashSet;

/// Cancels delayed messages. Owned by the session lane.
///
/// A client that received no response may have sent its message again, possibly to another shard. The other shards are
/// therefore searched for duplicates, one after another, since most clusters have few.
public record Recalling(BrokerRequests broker) {
    public void recall(RecallMessageRequest request, Call call) {
        var handle = RecallHandle.decode(request.getRecallHandle());
        if (handle.isEmpty()) {
            call.reject(Code.BAD_REQUEST, "recall handle is invalid");
            return;
        }
        var names = new LinkedHashSet<>(broker.brokerNames());
        names.addFirst(handle.get().brokerName());
        recall(request.getTopic().getName(), handle.get(), names.iterator(), call);
    }

    private void recall(String topic, RecallHandle handle, Iterator<String> names, Call call) {
        var name = names.next();
        var there = new RecallHandle(handle.topic(), name, handle.dueMillis(), handle.uniqueKey());
        broker.send(call, name, new Request.RecallMessage(topic, there.encode()), result -> {
            boolean hasNoDuplicate =
                    result.code() == ResponseCode.ILLEGAL_OPERATION && !name.equals(handle.brokerName());
            var status = hasNoDuplicate ? Statuses.OK : Statuses.of(result);
            if (status.getCode() == Code.OK && names.hasNext()) recall(topic, handle, names, call);
            else
                call.answer(RecallMessageResponse.newBuilder()
                        .setStatus(status)
                        .setMessageId(handle.uniqueKey())
                        .build());
        });
    }
}
