// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.named;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.health.HealthCheckResponse;
import io.trijet.grpc.health.HealthCheckResponse.ServingStatus;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.reflection.ServerReflectionResponse;
import io.trijet.grpc.reflection.ServiceResponse;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Method;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Who is served, and what clients learn on their streams.
final class SessionsTest {
    /// HMAC-SHA1 of the text `now` with the key `secret`.
    private static final String SIGNATURE = "A6B71BBDEF5CC95EB8910EB227C32BE82C923C1A";

    private static SimulatedGrpcCluster enforcing() throws IOException {
        var access = new AccessSettings(
                AccessMode.ENFORCING,
                UserSecrets.unsealed(),
                Optional.of(new Credentials("admin", "secret")),
                false,
                100);
        return new SimulatedGrpcCluster(List.of(BROKER), FeatureLevel.NEWEST, settings -> settings.with(access));
    }

    private static RecordedCall heartbeat(SimulatedGrpcCluster cluster, String clientId, String signature) {
        var headers = Map.of(
                "x-mq-client-id",
                clientId,
                "x-mq-date-time",
                "now",
                "authorization",
                "MQv2-HMAC-SHA1 Credential=admin, Signature=" + signature);
        var request = HeartbeatRequest.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setGroup(named(GROUP));
        return new TestClient(cluster, 0, headers).begin(request.build(), Duration.ofSeconds(30));
    }

    private static Code code(RecordedCall heartbeat) {
        return heartbeat
                .received(HeartbeatResponse.class)
                .getFirst()
                .getStatus()
                .getCode();
    }

    @Test
    void calls_wait_until_the_node_knows_the_users_and_a_cancelled_one_is_not_served() throws IOException {
        var cluster = enforcing();
        var user = heartbeat(cluster, "user", SIGNATURE);
        var stranger = heartbeat(cluster, "stranger", "00");
        heartbeat(cluster, "cancelled", SIGNATURE).cancel();
        cluster.pass(Duration.ofMillis(100));
        assertThat(List.of(user, stranger)).noneMatch(RecordedCall::isEnded);

        cluster.pass(Duration.ofSeconds(10));

        assertThat(code(user)).isEqualTo(Code.OK);
        assertThat(code(stranger)).isEqualTo(Code.UNAUTHORIZED);
        assertThat(cluster.clients(0)).containsExactly("user");
    }

    @Test
    void a_new_stream_waits_for_a_node_that_replays_its_log() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var producer = new TestClient(cluster, 0, "producer");
        var large = producer.message(SimulatedGrpcCluster.TOPIC, _ -> {}).toBuilder()
                .setBody(ByteString.copyFrom(new byte[100_000]));
        for (int i = 0; i < 40; i++) producer.send(List.of(large.build()));
        cluster.pass(Duration.ofSeconds(2));
        cluster.restart(1, true);

        var stream = new TestClient(cluster, 1, "early").stream(TestClient.consumer(ClientType.PUSH_CONSUMER));

        assertThat(cluster.count(BrokerMetric.REQUESTS_TOO_EARLY)).isPositive();
        assertThat(stream.received(TelemetryCommand.class)).singleElement().matches(TelemetryCommand::hasSettings);
        assertThat(cluster.clients(1)).containsExactly("early");
        assertThat(stream.isEnded()).isFalse();
    }

    @Test
    void a_call_without_a_client_id_is_rejected_and_not_served() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var nameless = new TestClient(cluster, 0, " ");

        assertThat(nameless.send(List.of(nameless.message(TOPIC, _ -> {})))
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.CLIENT_ID_REQUIRED);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.count(BrokerMetric.MESSAGES_IN)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"LITE_PUSH_CONSUMER", "LITE_SIMPLE_CONSUMER"})
    void a_lite_consumer_does_not_start(ClientType type) throws IOException {
        var stream = new TestClient(new SimulatedGrpcCluster(), 0, "lite").stream(TestClient.consumer(type));

        assertThat(stream.failure()).get().asString().startsWith("INVALID_ARGUMENT: lite consumers are not supported");
    }

    @Test
    void a_client_of_an_unknown_type_does_not_start() throws IOException {
        var settings = TestClient.consumer(ClientType.PUSH_CONSUMER).setClientTypeValue(99);

        var stream = new TestClient(new SimulatedGrpcCluster(), 0, "later").stream(settings);

        assertThat(stream.failure()).get().asString().endsWith("unknown client type 99");
    }

    @Test
    void a_running_consumer_gets_its_groups_new_retry_policy_with_its_next_heartbeat() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var client = new TestClient(cluster, 2, "client");
        var stream = client.stream(TestClient.consumer(ClientType.PUSH_CONSUMER));
        client.heartbeat();
        assertThat(stream.received(TelemetryCommand.class)).hasSize(1);

        cluster.createGroup(GROUP, "{\"groupRetryPolicy\":{\"customizedRetryPolicy\":{\"next\":[250,4000]}}}");
        client.heartbeat();

        assertThat(stream.received(TelemetryCommand.class)
                        .get(1)
                        .getSettings()
                        .getBackoffPolicy()
                        .getCustomizedBackoff()
                        .getNextList())
                .containsExactly(Times.duration(250), Times.duration(4000));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_consumer_creates_its_group_at_any_node_and_leaves_one_that_exists_as_it_is(int node) throws IOException {
        var cluster = new SimulatedGrpcCluster();
        new TestClient(cluster, node, "first").stream(TestClient.subscriber(ClientType.SIMPLE_CONSUMER, TOPIC));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(0).broker().catalog().whole().group(GROUP)).isEqualTo(GroupConfig.named(GROUP));

        cluster.createGroup(GROUP, "{\"retryMaxTimes\":3}");
        new TestClient(cluster, node, "second").stream(TestClient.subscriber(ClientType.SIMPLE_CONSUMER, TOPIC));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(0).broker().catalog().whole().group(GROUP))
                .extracting(GroupConfig::maxRetries)
                .isEqualTo(3);
    }

    /// The Node.js client would open another one, and its process would never end.
    @Test
    void a_client_that_shuts_down_is_unregistered_and_ends_its_stream_itself() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var client = new TestClient(cluster, 0, "client");
        var stream = client.stream(TestClient.consumer(ClientType.SIMPLE_CONSUMER));

        client.terminate();

        assertThat(cluster.clients(0)).isEmpty();
        assertThat(stream.isEnded()).isFalse();
    }

    @Test
    void health_checks_and_reflection_need_neither_a_user_nor_a_client_id() throws IOException {
        var cluster = enforcing();
        var probe = new TestClient(cluster, 0, Map.of());
        cluster.pass(Duration.ofSeconds(5));
        var list = probe.begin(
                ServerReflectionRequest.newBuilder().setListServices("").build(), TestClient.TIMEOUT);
        var file = probe.begin(
                ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol("apache.rocketmq.v2.MessagingService.SendMessage")
                        .build(),
                TestClient.TIMEOUT);
        var unknown =
                probe.begin(HealthCheckRequest.newBuilder().setService("other").build(), TestClient.TIMEOUT);

        assertThat(probe.call(HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.class)
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
        assertThat(unknown.failure()).get().asString().startsWith("NOT_FOUND");
        assertThat(list.received(ServerReflectionResponse.class)
                        .getFirst()
                        .getListServicesResponse()
                        .getServiceList())
                .extracting(ServiceResponse::getName)
                .contains("apache.rocketmq.v2.MessagingService", "grpc.health.v1.Health");
        var files = file.received(ServerReflectionResponse.class).getFirst().getFileDescriptorResponse();
        assertThat(FileDescriptorProto.parseFrom(files.getFileDescriptorProto(0))
                        .getDependencyCount())
                .isEqualTo(files.getFileDescriptorProtoCount() - 1);
    }

    @Test
    void a_node_that_stops_serving_reports_it_to_health_watchers() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var client = new TestClient(cluster, 1, "client");
        var watch = client.begin(
                Method.WATCH, HealthCheckRequest.getDefaultInstance().toByteArray());
        cluster.pass(Duration.ofSeconds(3));

        cluster.node(1).broker().drain(() -> {});
        cluster.pass(Duration.ofSeconds(3));

        assertThat(watch.received(HealthCheckResponse.class))
                .extracting(each -> each.getStatus().name())
                .containsExactly("SERVING", "NOT_SERVING");
    }

    @Test
    void a_client_that_closes_its_side_of_its_stream_is_unregistered() throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var stream = new TestClient(cluster, 1, "client").stream(TestClient.consumer(ClientType.PUSH_CONSUMER));
        assertThat(cluster.clients(1)).containsExactly("client");

        stream.halfClose();

        assertThat(cluster.clients(1)).isEmpty();
        assertThat(stream.isEnded()).isTrue();
    }
}
