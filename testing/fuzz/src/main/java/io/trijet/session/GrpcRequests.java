// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import com.google.protobuf.ByteString;
import io.trijet.broker.SimulatedBroker;
import io.trijet.grpc.wire.Broker;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.FilterExpression;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Subscription;
import io.trijet.grpc.wire.SubscriptionEntry;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.session.call.Times;
import java.util.function.UnaryOperator;

/// Well-formed gRPC requests about one topic.
public final class GrpcRequests {
    public static final Resource TOPIC = named("T");
    static final Resource GROUP = named("g");

    private GrpcRequests() {}

    private static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    static SendMessageRequest send(UnaryOperator<SystemProperties.Builder> more) {
        var system = SystemProperties.newBuilder()
                .setMessageId("0A0B")
                .setTag("a")
                .addKeys("k")
                .setBornTimestamp(Times.point(1));
        var message = Message.newBuilder()
                .setTopic(TOPIC)
                .putUserProperties("n", "1")
                .setSystemProperties(more.apply(system))
                .setBody(ByteString.copyFromUtf8("body"));
        return SendMessageRequest.newBuilder().addMessages(message).build();
    }

    public static ReceiveMessageRequest receive(String group, FilterType type, String filter) {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(named(group))
                .setMessageQueue(MessageQueue.newBuilder()
                        .setTopic(TOPIC)
                        .setBroker(Broker.newBuilder().setName(SimulatedBroker.NAME)))
                .setFilterExpression(FilterExpression.newBuilder().setType(type).setExpression(filter))
                .setBatchSize(32)
                .setInvisibleDuration(Times.duration(10_000))
                .setLongPollingTimeout(Times.duration(1000))
                .build();
    }

    public static TelemetryCommand producerSettings() {
        return settings(Settings.newBuilder()
                .setClientType(ClientType.PRODUCER)
                .setPublishing(Publishing.newBuilder().addTopics(TOPIC)));
    }

    static TelemetryCommand consumerSettings() {
        var entry = SubscriptionEntry.newBuilder()
                .setTopic(TOPIC)
                .setExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("a"));
        return settings(Settings.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setSubscription(Subscription.newBuilder().setGroup(GROUP).addSubscriptions(entry)));
    }

    private static TelemetryCommand settings(Settings.Builder settings) {
        return TelemetryCommand.newBuilder().setSettings(settings).build();
    }
}
