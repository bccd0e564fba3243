// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.SendMessageRequest;
import java.nio.ByteBuffer;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.apache.rocketmq.shaded.com.google.protobuf.Message;

/// An encoded request for a `RawGrpcClient`, with gRPC's length prefix. Any number of calls can use it.
record GrpcRequest(String method, ByteBuffer bytes) {
    static final int PREFIX_BYTES = 5;
    /// The service rejects it, after it has seen the earlier calls of its connection.
    static final GrpcRequest EMPTY = of("QueryRoute", QueryRouteRequest.newBuilder());

    static GrpcRequest of(String method, Message.Builder request) {
        var encoded = request.build().toByteArray();
        return new GrpcRequest(
                method,
                ByteBuffer.allocate(PREFIX_BYTES + encoded.length)
                        .putInt(1, encoded.length)
                        .put(PREFIX_BYTES, encoded));
    }

    static GrpcRequest send(String topic, int bodyBytes) {
        var request = SendMessageRequest.newBuilder();
        var message = request.addMessagesBuilder().setBody(ByteString.copyFrom(new byte[bodyBytes]));
        message.getTopicBuilder().setName(topic);
        message.getSystemPropertiesBuilder().setMessageId("raw").setMessageType(MessageType.NORMAL);
        return of("SendMessage", request);
    }

    /// A simple consumer's receive of one message, which waits for up to 20 s.
    static GrpcRequest receive(String group, String topic, String brokerName) {
        return of("ReceiveMessage", receiving(group, topic, brokerName));
    }

    /// The same of a push consumer.
    static GrpcRequest pushReceive(String group, String topic, String brokerName) {
        return of("ReceiveMessage", receiving(group, topic, brokerName).setAutoRenew(true));
    }

    private static ReceiveMessageRequest.Builder receiving(String group, String topic, String brokerName) {
        var request = ReceiveMessageRequest.newBuilder().setBatchSize(1);
        request.getGroupBuilder().setName(group);
        request.getMessageQueueBuilder().getTopicBuilder().setName(topic);
        request.getMessageQueueBuilder().setId(-1).getBrokerBuilder().setName(brokerName);
        request.getFilterExpressionBuilder().setType(FilterType.TAG).setExpression("*");
        request.getInvisibleDurationBuilder().setSeconds(3600);
        request.getLongPollingTimeoutBuilder().setSeconds(20);
        return request;
    }
}
