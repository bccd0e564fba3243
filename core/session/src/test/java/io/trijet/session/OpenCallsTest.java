// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.Address;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.session.call.Method;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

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
