// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.ManagedChannel;
import io.trijet.entrance.grpc.GrpcStub;
import io.trijet.grpc.wire.Broker;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.FilterExpression;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Subscription;
import io.trijet.grpc.wire.SubscriptionEntry;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.grpc.wire.TelemetryCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A push consumer whose connection breaks while messages are on their way to it.
final class LostAnswerTest {
    private static final Resource TOPIC = Resource.newBuilder().setName("T").build();
    private static final Resource GROUP = Resource.newBuilder().setName("g").build();
    private static final FilterExpression ALL = FilterExpression.newBuilder()
            .setType(FilterType.TAG)
            .setExpression("*")
            .build();

    @TempDir
    private Path directory;

    @Test
    void messages_that_were_lost_with_the_connection_come_again_at_once_and_others_stay_with_the_consumer()
            throws Exception {
        try (var node = GrpcNode.start(directory, Map.of())) {
            node.createTopic(TOPIC.getName());
            var producer = node.connect("producer");
            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> send(producer, "arrives") == Code.OK);
            var first = node.connect("consumer");
            subscribe(first);
            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> receive(first), List.of("arrives")::equals);
            assertThat(receive(first)).isEmpty();

            assertThat(send(producer, "is lost")).isEqualTo(Code.OK);
            assertThat(receive(first)).containsExactly("is lost");
            first.shutdownNow();

            var second = node.connect("consumer");
            subscribe(second);
            var again = new ArrayList<String>();
            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> again.addAll(receive(second)));
            assertThat(again).containsExactly("is lost");
        }
    }

    private static Code send(ManagedChannel connection, String body) {
        var message = Message.newBuilder()
                .setTopic(TOPIC)
                .setSystemProperties(SystemProperties.newBuilder().setMessageId(body))
                .setBody(ByteString.copyFromUtf8(body));
        var request = SendMessageRequest.newBuilder().addMessages(message).build();
        return GrpcStub.code(GrpcStub.first(connection, request).join());
    }

    /// Until the node knows the consumer.
    private static void subscribe(ManagedChannel connection) {
        var subscription = Subscription.newBuilder()
                .setGroup(GROUP)
                .addSubscriptions(SubscriptionEntry.newBuilder().setTopic(TOPIC).setExpression(ALL));
        var known = GrpcStub.first(
                connection,
                TelemetryCommand.newBuilder()
                        .setSettings(Settings.newBuilder()
                                .setClientType(ClientType.PUSH_CONSUMER)
                                .setSubscription(subscription))
                        .build());
        assertThat(GrpcStub.code(known.join())).isEqualTo(Code.OK);
    }

    private static List<String> receive(ManagedChannel connection) {
        var queue = MessageQueue.newBuilder()
                .setTopic(TOPIC)
                .setId(-1)
                .setBroker(Broker.newBuilder().setName("broker-a"));
        var request = ReceiveMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(queue)
                .setFilterExpression(ALL)
                .setBatchSize(32)
                .setAutoRenew(true)
                .setLongPollingTimeout(Duration.newBuilder().setNanos(100_000_000))
                .build();
        var bodies = new ArrayList<String>();
        GrpcStub.call(connection, request, ReceiveMessageResponse.class).forEach(answer -> {
            if (answer.getContentCase() == ReceiveMessageResponse.ContentCase.MESSAGE)
                bodies.add(answer.getMessage().getBody().toStringUtf8());
        });
        return bodies;
    }
}
