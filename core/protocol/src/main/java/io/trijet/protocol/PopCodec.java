// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.ReceiptHandle;

/// Decodes and encodes the requests of POP consumers (RocketMQ: `PopMessageRequestHeader`, `NotificationRequestHeader`,
/// `AckMessageRequestHeader`, `ChangeInvisibleTimeRequestHeader`).
final class PopCodec {
    private static final int ALL_QUEUES = -1;
    /// The `initMode` with which a new group starts at the end of a queue (RocketMQ: `ConsumeInitMode.MAX`).
    private static final int FROM_END = 1;

    /// A Trijet-specific header field: if true, the message keeps its receipt handle.
    private static final String SAME_HANDLE = "trijetSameHandle";

    /// A Trijet-specific header field: if true, the pop's messages are only offered.
    private static final String OFFER = "trijetOffer";

    private PopCodec() {}

    static Request.Pop pop(Fields fields) throws InvalidRequestException {
        var topic = fields.text("topic");
        return new Request.Pop(
                fields.text("consumerGroup"),
                topic,
                fields.integer("queueId", ALL_QUEUES),
                fields.integer("maxMsgNums"),
                fields.number("invisibleTime"),
                fields.number("pollTime", 0),
                fields.integer("initMode", 0) == FROM_END,
                Subscription.of(topic, fields.text("expType", ""), fields.text("exp", Subscription.ALL), 0),
                fields.flag("order", false),
                fields.text("attemptId", ""),
                fields.flag(OFFER, false));
    }

    static Request.Notification notification(Fields fields) throws InvalidRequestException {
        return new Request.Notification(
                fields.text("consumerGroup"),
                fields.text("topic"),
                fields.integer("queueId", ALL_QUEUES),
                fields.number("pollTime", 0),
                fields.flag("order", false),
                fields.text("attemptId", ""));
    }

    static Request.Acknowledge acknowledge(Fields fields) throws InvalidRequestException {
        return new Request.Acknowledge(
                fields.text("consumerGroup"),
                fields.text("topic"),
                fields.integer("queueId"),
                fields.number("offset"),
                ReceiptHandle.read(fields.text("extraInfo")));
    }

    static Request.ChangeInvisibleTime changeInvisibleTime(Fields fields) throws InvalidRequestException {
        return new Request.ChangeInvisibleTime(
                fields.text("consumerGroup"),
                fields.text("topic"),
                fields.integer("queueId"),
                fields.number("offset"),
                ReceiptHandle.read(fields.text("extraInfo")),
                fields.number("invisibleTime"),
                fields.flag(SAME_HANDLE, false),
                fields.flag("suspend", false));
    }

    static void encode(Request.Pop pop, Fields.Builder fields) {
        queue(fields, pop.group(), pop.topic(), pop.queueId())
                .add("maxMsgNums", pop.maxMessages())
                .add("invisibleTime", pop.invisibleMillis())
                .add("pollTime", pop.pollMillis())
                .add("initMode", pop.fromEnd() ? FROM_END : 0)
                .add("expType", pop.subscription().expressionType())
                .add("exp", pop.subscription().expression())
                .add("order", pop.ordered())
                .add("attemptId", pop.attemptId());
        if (pop.isOffer()) fields.add(OFFER, true);
    }

    static void encode(Request.Notification wait, Fields.Builder fields) {
        queue(fields, wait.group(), wait.topic(), wait.queueId())
                .add("pollTime", wait.pollMillis())
                .add("order", wait.ordered())
                .add("attemptId", wait.attemptId());
    }

    static void encode(Request.Acknowledge ack, Fields.Builder fields) {
        queue(fields, ack.group(), ack.topic(), ack.queueId())
                .add("offset", ack.queueOffset())
                .add("extraInfo", ack.handle().map(ReceiptHandle::write).orElse(""));
    }

    static void encode(Request.ChangeInvisibleTime change, Fields.Builder fields) {
        queue(fields, change.group(), change.topic(), change.queueId())
                .add("offset", change.queueOffset())
                .add("extraInfo", change.handle().map(ReceiptHandle::write).orElse(""))
                .add("invisibleTime", change.invisibleMillis())
                .add(SAME_HANDLE, change.keepsHandle())
                .add("suspend", change.isUntried());
    }

    private static Fields.Builder queue(Fields.Builder fields, String group, String topic, int queueId) {
        return fields.add("consumerGroup", group).add("topic", topic).add("queueId", queueId);
    }
}
