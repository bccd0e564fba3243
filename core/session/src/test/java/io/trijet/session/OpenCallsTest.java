// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.Address;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.access.Credentials;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Method;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.MapAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The memory that calls keep while they stay open.
final class OpenCallsTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient client = new TestClient(cluster, 1, "client");
    private final ReceiveMessageRequest.Builder poll =
            TestClient.receiving(SimulatedGrpcCluster.TOPIC).setLongPollingTimeout(Times.duration(20_000));

    OpenCallsTest() throws IOException {}

    @Test
    void waiting_receives_and_health_watches_release_their_requests() {
        var calls =
                List.of(client.begin(poll.build(), Duration.ofSeconds(30)), client.begin(Method.WATCH, new byte[0]));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(calls).noneMatch(RecordedCall::isEnded).noneMatch(RecordedCall::holdsRequest);
    }

    @Test
    void receives_count_while_they_wait_for_the_users_to_load() throws IOException {
        var access = new AccessSettings(
                AccessMode.ENFORCING,
                UserSecrets.unsealed(),
                Optional.of(new Credentials("admin", "the secret of the first user")),
                false,
                10);
        var starting = new SimulatedGrpcCluster(
                List.of(SimulatedGrpcCluster.BROKER), FeatureLevel.NEWEST, settings -> settings.with(access));
        starting.node(0).machine().kill();
        starting.node(2).machine().kill();
        starting.pass(Duration.ofSeconds(2));
        var consumer = new TestClient(starting, 1, "consumer");
        var memory = starting.node(1).broker().parts().environment().memory();
        long idleBytes = memory.usedBytes(MemoryShare.REQUESTS);

        var calls = Stream.generate(() -> consumer.begin(poll.build(), Duration.ofSeconds(30)))
                .limit(100)
                .toList();
        starting.pass(Duration.ofMillis(200));

        assertThat(calls).noneMatch(RecordedCall::isEnded);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(100 * 1000);
        calls.forEach(RecordedCall::cancel);
        starting.pass(Duration.ofMillis(200));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(idleBytes);
    }

    @Test
    void a_send_counts_its_properties_three_times_and_its_body_once() {
        int bytes = 30_000;
        var memory = cluster.node(1).broker().parts().environment().memory();
        var message = client.message(SimulatedGrpcCluster.TOPIC, _ -> {}).toBuilder()
                .putUserProperties("key", "v".repeat(bytes))
                .setBody(ByteString.copyFrom(new byte[bytes]));

        client.begin(SendMessageRequest.newBuilder().addMessages(message).build(), Duration.ofSeconds(3));

        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isCloseTo(4L * bytes, within(2048L));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_topic_is_no_longer_watched_once_all_waiting_receives_have_messages(int count) {
        var request = TestClient.receivingSimply(SimulatedGrpcCluster.TOPIC)
                .setBatchSize(1)
                .setLongPollingTimeout(Times.duration(20_000))
                .build();
        var calls = Stream.generate(() -> client.begin(request, Duration.ofSeconds(30)))
                .limit(count)
                .toList();
        cluster.pass(Duration.ofSeconds(1));
        assertThatWatches().hasSize(1);

        client.send(Stream.generate(() -> client.message(SimulatedGrpcCluster.TOPIC, _ -> {}))
                .limit(count)
                .toList());
        for (var call : calls) assertThat(client.messages(call)).hasSize(1);
        cluster.pass(Duration.ofSeconds(5));

        assertThatWatches().isEmpty();
    }

    private MapAssert<Object, Object> assertThatWatches() {
        return assertThat(cluster.node(1).service()).extracting("receiving.watches", InstanceOfAssertFactories.MAP);
    }

    @Test
    void long_lists_in_receives_and_settings_count_as_objects() {
        var endpoints =
                Endpoints.newBuilder().addAllAddresses(Collections.nCopies(10_000, Address.getDefaultInstance()));
        poll.getMessageQueueBuilder().getBrokerBuilder().setEndpoints(endpoints);

        client.stream(TestClient.consumer(ClientType.PUSH_CONSUMER).setAccessPoint(endpoints));
        client.begin(poll.build(), Duration.ofSeconds(30));
        cluster.pass(Duration.ofSeconds(1));

        var memory = cluster.node(1).broker().parts().environment().memory();
        assertThat(List.of(memory.usedBytes(MemoryShare.POLLS), memory.usedBytes(MemoryShare.CLIENTS)))
                .allMatch(bytes -> bytes > 400_000);
    }

    @Test
    void a_stream_does_not_keep_the_subscriptions_of_an_ended_session() {
        var settings = TestClient.subscriber(ClientType.PUSH_CONSUMER, SimulatedGrpcCluster.TOPIC);
        settings.getSubscriptionBuilder()
                .getSubscriptionsBuilder(0)
                .getExpressionBuilder()
                .setExpression("a||b");
        var stream = client.stream(settings);
        var filter = new WeakReference<>(stream.received(TelemetryCommand.class)
                .getFirst()
                .getSettings()
                .getSubscription()
                .getSubscriptions(0)
                .getExpression()
                .getExpression());
        stream.forgetReceived();
        System.gc();
        assertThat(filter.get()).isNotNull();

        client.terminate();
        stream.request(TelemetryCommand.newBuilder()
                .setSettings(TestClient.subscriber(ClientType.PUSH_CONSUMER, SimulatedGrpcCluster.TOPIC))
                .build());
        cluster.pass(Duration.ofSeconds(10));
        System.gc();

        assertThat(filter.get()).isNull();
        assertThat(cluster.clients(1)).containsExactly("client");
        stream.cancel();
        assertThat(cluster.clients(1)).isEmpty();
    }
}
