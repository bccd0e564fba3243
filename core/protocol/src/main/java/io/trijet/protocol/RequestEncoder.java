// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;

/// Encodes a request that entered the node as a value into a frame, so that it can be forwarded: the inverse of
/// `Command.read`. Members running earlier versions can read the frame too. Pure.
public final class RequestEncoder {
    private RequestEncoder() {}

    public static Command command(Request.Encodable request) {
        int code = switch (request) {
            case EditRequest edits -> edits.code();
            case Request.Send _ -> RequestCode.SEND_MESSAGE_V2;
            case OperatorRequest<?> operator -> operator.wire().code();
            case Request.EndTransaction _ -> RequestCode.END_TRANSACTION;
            case Request.RecallMessage _ -> RequestCode.RECALL_MESSAGE;
            case Request.Pop _ -> RequestCode.POP_MESSAGE;
            case Request.Notification _ -> RequestCode.NOTIFICATION;
            case Request.Acknowledge _ -> RequestCode.ACK_MESSAGE;
            case Request.AcknowledgeBatch _ -> RequestCode.BATCH_ACK_MESSAGE;
            case Request.ConfirmOffers _ -> RequestCode.CONFIRM_OFFERS;
            case Request.ChangeInvisibleTime _ -> RequestCode.CHANGE_MESSAGE_INVISIBLETIME;
            case Request.SendBack _ -> RequestCode.CONSUMER_SEND_MSG_BACK;
            case ConsumerRequest.SendHeartbeat _ -> RequestCode.HEART_BEAT;
            case CatalogRequest.RouteOfTopic _ -> RequestCode.GET_ROUTEINFO_BY_TOPIC;
        };
        return Command.of(code).orElseThrow();
    }

    public static Frame frame(Request.Encodable request) {
        return frame(request, Fields.NONE);
    }

    /// Encodes the request with the additional fields of `OperatorCall.header`.
    public static Frame frame(Request.Encodable request, Fields header) {
        var fields = Fields.builder().addAll(header);
        var body = Response.NO_BODY;
        switch (request) {
            case Request.Send send -> {
                SendCodec.encode(send, fields);
                body = send.body();
            }
            case OperatorRequest<?> operator -> {
                var wire = operator.wire();
                fields.addAll(wire.fields());
                body = wire.body();
            }
            case Request.EndTransaction end -> encode(end, fields);
            case Request.RecallMessage(var topic, var handle) ->
                fields.add("topic", topic).add("recallHandle", handle);
            case EditRequest edits -> body = edits.encode();
            case Request.Pop pop -> PopCodec.encode(pop, fields);
            case Request.Notification wait -> PopCodec.encode(wait, fields);
            case Request.Acknowledge ack -> PopCodec.encode(ack, fields);
            case Request.AcknowledgeBatch(var batch) -> body = batch.encode();
            case Request.ConfirmOffers(var batch, var invisibleMillis) -> {
                fields.add("invisibleTime", invisibleMillis);
                body = batch.encode();
            }
            case Request.ChangeInvisibleTime change -> PopCodec.encode(change, fields);
            case Request.SendBack back -> encode(back, fields);
            case ConsumerRequest.SendHeartbeat(var heartbeat) -> body = heartbeat.encode();
            case CatalogRequest.RouteOfTopic(var topic, var isOwn) ->
                fields.add("topic", topic).add("trijetOwnBrokers", isOwn);
        }
        int code = command(request).code();
        var encoding = BinaryHeader.canCarry(code) ? HeaderEncoding.ROCKETMQ : HeaderEncoding.JSON;
        return new Frame(encoding, code, Language.JAVA, FrameCodec.VERSION, 0, 0, null, fields.build(), body);
    }

    private static void encode(Request.EndTransaction end, Fields.Builder fields) {
        end.topic().ifPresent(topic -> fields.add("topic", topic));
        fields.add("producerGroup", end.producerGroup())
                .add("tranStateTableOffset", end.halfQueueOffset())
                .add("commitLogOffset", end.physicalOffset())
                .add("commitOrRollback", end.outcome())
                .add("msgId", end.messageId());
    }

    private static void encode(Request.SendBack back, Fields.Builder fields) {
        fields.add("offset", back.physicalOffset()).add("group", back.group()).add("delayLevel", back.delayLevel());
        back.originTopic().ifPresent(topic -> fields.add("originTopic", topic));
        back.maxReconsumeTimes().ifPresent(times -> fields.add("maxReconsumeTimes", times));
    }
}
