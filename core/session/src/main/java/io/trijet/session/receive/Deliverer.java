// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import io.trijet.session.message.BodyDecompressor;
import io.trijet.session.message.Messages;
import java.util.ArrayList;
import java.util.List;

/// Responds to receives with the result of a pop. Owned by the session lane.
record Deliverer(SessionLane lane, Renewals renewals) {
    private static final Status NOTHING = Statuses.of(Code.MESSAGE_NOT_FOUND, "no new message");

    /// Whether a pop has no messages for now, and there is nothing wrong with it.
    static boolean isNothing(Result result) {
        return result.code() == ResponseCode.POLLING_TIMEOUT || result instanceof Result.Throttled;
    }

    void answerNothing(Receive receive) {
        answer(receive, NOTHING, List.of());
    }

    /// Messages for a receive that is over, or whose client has given up, are released.
    void answer(Receive receive, String brokerName, Result result) {
        if (result instanceof Result.Popped popped) deliver(receive, brokerName, popped);
        else answer(receive, isNothing(result) ? NOTHING : Statuses.of(result), List.of());
    }

    private void deliver(Receive receive, String brokerName, Result.Popped popped) {
        var call = receive.call();
        var stored = popped.messages().stream()
                .map(bytes -> MessageCodec.decode(bytes, 0))
                .toList();
        var held = stored.stream()
                .map(each -> new UnackedMessage(
                        receive.group(),
                        receive.topic(),
                        new Handle(
                                popped.poppedMillis(),
                                popped.invisibleMillis(),
                                brokerName,
                                each.queueId(),
                                each.queueOffset(),
                                each.physicalOffset())))
                .toList();
        if (call.isOver() || call.isTooLate()) {
            renewals.release(call.caller(), held);
            answerNothing(receive);
            return;
        }
        var bodies = new BodyDecompressor();
        var messages = new ArrayList<Message>();
        for (int i = 0; i < stored.size(); i++) {
            var message = Messages.toClient(stored.get(i), receive.topic(), bodies);
            message.getSystemPropertiesBuilder()
                    .setReceiptHandle(held.get(i).handle().write());
            messages.add(message.build());
        }
        if (receive.request().getAutoRenew()) renewals.hold(receive, held);
        call.whenCutOff(() -> renewals.release(call.caller(), held));
        answer(receive, Statuses.OK, messages);
    }

    private void answer(Receive receive, Status status, List<Message> messages) {
        var parts = new ArrayList<ReceiveMessageResponse>();
        parts.add(ReceiveMessageResponse.newBuilder().setStatus(status).build());
        for (var message : messages)
            parts.add(ReceiveMessageResponse.newBuilder().setMessage(message).build());
        parts.add(ReceiveMessageResponse.newBuilder()
                .setDeliveryTimestamp(Times.point(lane.wallMillis()))
                .build());
        receive.call().answer(parts);
    }
}
