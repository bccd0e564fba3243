// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Response;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.UserInfo;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Times;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a version 5 client still receives on calls that it opened before its user was disabled.
final class RevokedSessionTest {
    private static final String SECRET = "the secret of both users";

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster(
            List.of(SimulatedGrpcCluster.BROKER),
            FeatureLevel.NEWEST,
            settings -> settings.with(new AccessSettings(
                    AccessMode.ENFORCING,
                    UserSecrets.unsealed(),
                    Optional.of(new Credentials("admin", SECRET)),
                    false,
                    10)));
    private final TestClient client = connect("worker");

    RevokedSessionTest() throws Exception {
        cluster.pass(Duration.ofSeconds(8));
        putWorker(RequestCode.AUTH_CREATE_USER, true);
        var topic = Fields.of("topic", TOPIC, "readQueueNums", "1", "writeQueueNums", "1", "perm", "6");
        assertThat(askAsAdmin(RequestCode.UPDATE_AND_CREATE_TOPIC, topic, Response.NO_BODY))
                .isZero();
    }

    private TestClient connect(String user) throws GeneralSecurityException {
        var mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        var authorization = "MQv2-HMAC-SHA1 Credential=" + user + ", Signature="
                + HexFormat.of().formatHex(mac.doFinal());
        return new TestClient(cluster, 1, Map.of("x-mq-client-id", user, "authorization", authorization));
    }

    private int askAsAdmin(int code, Fields fields, MemorySegment body) {
        var signed = new RequestSignature(SECRET).sign(RequestRouter.requestFrame(code, fields, body), "admin");
        return cluster.ask(1, code, signed.fields(), body).code();
    }

    private void putWorker(int code, boolean isEnabled) {
        var info = new UserInfo("worker", Optional.of(SECRET), Optional.of(true), Optional.of(isEnabled));
        assertThat(askAsAdmin(code, Fields.of("username", "worker"), info.encode()))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_producer_gets_checks_until_its_user_is_disabled(boolean isRevoked) {
        var stream = client.stream(
                Settings.newBuilder().setPublishing(Publishing.newBuilder().addTopics(TestClient.named(TOPIC))));
        client.send(TOPIC, system -> system.setMessageType(MessageType.TRANSACTION));
        if (isRevoked) putWorker(RequestCode.AUTH_UPDATE_USER, false);

        cluster.pass(Duration.ofSeconds(10));

        assertThat(stream.received(TelemetryCommand.class))
                .filteredOn(TelemetryCommand::hasRecoverOrphanedTransactionCommand)
                .hasSize(isRevoked ? 0 : 1);
        assertThat(cluster.count(BrokerMetric.TRANSACTION_CHECKS)).isEqualTo(isRevoked ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_consumer_gets_messages_and_commands_until_its_user_is_disabled(boolean isRevoked) throws Exception {
        var stream = client.stream(TestClient.subscriber(ClientType.PUSH_CONSUMER, TOPIC));
        var receive = client.begin(
                TestClient.receiving(TOPIC)
                        .setLongPollingTimeout(Times.duration(10_000))
                        .build(),
                Duration.ofSeconds(13));
        cluster.pass(Duration.ofMillis(500));
        if (isRevoked) putWorker(RequestCode.AUTH_UPDATE_USER, false);

        connect("admin").send(1);
        askAsAdmin(
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                Fields.of("consumerGroup", TestClient.GROUP, "clientId", "worker", "jstackEnable", "true"),
                Response.NO_BODY);
        cluster.await(receive::isEnded);

        assertThat(receive.received(ReceiveMessageResponse.class))
                .filteredOn(ReceiveMessageResponse::hasMessage)
                .hasSize(isRevoked ? 0 : 1);
        assertThat(stream.received(TelemetryCommand.class))
                .filteredOn(TelemetryCommand::hasPrintThreadStackTraceCommand)
                .hasSize(isRevoked ? 0 : 1);
    }
}
