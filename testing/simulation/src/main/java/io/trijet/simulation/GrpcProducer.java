// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.ByteString;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SystemProperties;
import java.util.List;
import java.util.function.Consumer;

/// A version 5 producer. It queries the route and retries a send until it is acknowledged, so a message may be stored
/// twice.
record GrpcProducer(GrpcClient client) {
    static Message message(String topic, String id, Consumer<SystemProperties.Builder> more) {
        var message = Message.newBuilder()
                .setTopic(GrpcConsumer.named(topic))
                .setBody(ByteString.copyFrom(MessageBodies.of(id, 8)));
        more.accept(message.getSystemPropertiesBuilder().setMessageId(id));
        return message.build();
    }

    void send(List<Message> messages, Runnable whenAcknowledged) {
        client.call(SendMessageRequest.newBuilder().addAllMessages(messages).build(), answer -> {
            if (answer.is(Code.OK)) whenAcknowledged.run();
            else client.after(200 * RunPlan.MILLI, () -> sendAgain(messages, whenAcknowledged));
        });
    }

    private void sendAgain(List<Message> messages, Runnable whenAcknowledged) {
        var route = QueryRouteRequest.newBuilder().setTopic(messages.getFirst().getTopic());
        client.call(route.build(), _ -> send(messages, whenAcknowledged));
    }
}
