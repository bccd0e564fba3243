// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.QueueOffsets;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import java.lang.foreign.MemorySegment;

/// A request from the broker to a client, sent on the client's own connection (RocketMQ: `Broker2Client`,
/// `ClientRemotingProcessor`). `FrameCodec.encodePush` encodes it.
public record Push(int code, boolean isOneWay, Fields fields, MemorySegment body) {

    /// Creates request 40, which notifies a consumer that its group has changed and must rebalance.
    public static Push consumerIdsChanged(String group) {
        return new Push(
                RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, true, Fields.of("consumerGroup", group), Response.NO_BODY);
    }

    /// Creates request 39, which asks a producer for the outcome of a transaction. `message` is the half message as
    /// stored, with its real position.
    public static Push checkTransaction(String brokerName, StoredMessage half, String topic, MemorySegment message) {
        var id = half.properties().get(PropertyNames.UNIQUE_KEY).orElseGet(half::offsetMessageId);
        var fields = Fields.builder()
                .add("topic", topic)
                .add("tranStateTableOffset", half.queueOffset())
                .add("commitLogOffset", half.physicalOffset())
                .add("msgId", id)
                .add("transactionId", id)
                .add("offsetMsgId", half.offsetMessageId())
                .add("bname", brokerName)
                .build();
        return new Push(RequestCode.CHECK_TRANSACTION_STATE, true, fields, message);
    }

    /// Creates request 220, which makes a consumer drop its cached messages of the given queues and resume at the
    /// given offsets.
    public static Push resetOffsets(String topic, String group, QueueOffsets offsets) {
        var fields = Fields.of("topic", topic, "group", group, "timestamp", "0", "isForce", "true");
        return new Push(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, true, fields, offsets.encode());
    }

    /// Creates request 221, which fetches a consumer's offsets.
    public static Push askConsumerStatus(String topic, String group) {
        return new Push(
                RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT,
                false,
                Fields.of("topic", topic, "group", group),
                Response.NO_BODY);
    }

    /// Creates request 307, which fetches a consumer's status. The client requires the field `clientId`, but does not
    /// read it.
    public static Push askRunningInfo(String group) {
        return new Push(
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                false,
                Fields.of("consumerGroup", group, "clientId", "self", "jstackEnable", "false"),
                Response.NO_BODY);
    }

    /// Wraps a tool's request (307, 309) for relaying to the target client. The tool's signature is removed,
    /// because the client could replay it.
    public static Push relay(Command request, Fields fields, MemorySegment body) {
        return new Push(request.code(), false, RequestSignature.unsigned(fields), body);
    }

    /// Creates request 326, which delivers the reply to a client's request message (request-reply messaging),
    /// whether or not the reply is stored.
    public static Push reply(Request.Send send, WireHost bornHost, WireHost storeHost, long storeTimestamp) {
        var fields = Fields.builder()
                .add("producerGroup", send.producerGroup())
                .add("topic", send.topic())
                .add("defaultTopic", send.defaultTopic())
                .add("defaultTopicQueueNums", send.defaultTopicQueues())
                .add("queueId", send.queueId())
                .add("sysFlag", send.sysFlag())
                .add("bornTimestamp", send.bornTimestamp())
                .add("flag", send.flag())
                .add("properties", send.properties().encodedText())
                .add("reconsumeTimes", send.reconsumeTimes())
                .add("bornHost", bornHost.toString())
                .add("storeHost", storeHost.toString())
                .add("storeTimestamp", storeTimestamp)
                .build();
        return new Push(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, false, fields, send.body());
    }
}
