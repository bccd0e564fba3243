// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.ReceiptHandle;

/// Decodes the requests of consumers that pop (RocketMQ: `PopMessageRequestHeader`,
/// `NotificationRequestHeader`, `AckMessageRequestHeader`, `ChangeInvisibleTimeRequestHeader`).
final class PopDecoder {
    private static final int ALL_QUEUES = -1;
    /// `initMode`: a new group begins at the end (RocketMQ: `ConsumeInitMode.MAX`).
    private static final int FROM_END = 1;

    /// A field of ours: the message keeps its handle.
    private static final String SAME_HANDLE = "trijetSameHandle";

    private PopDecoder() {}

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
                fields.text("attemptId", ""));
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
}
