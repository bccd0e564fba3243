// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.grpc.wire.Code;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.storage.StorageConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A large `max-message` leaves room for the rest of the frame that delivers a message.
final class LargestMessageTest {
    private static final int CLIENT_FRAME_BYTES = 16 << 20;

    @Test
    void the_largest_accepted_message_fits_in_the_frame_of_a_java_consumer() throws IOException {
        var limits = limits(CLIENT_FRAME_BYTES, CLIENT_FRAME_BYTES);
        var settings = NodeConfig.Settings.defaults(StorageConfig.withSegments(18 << 20), FlushMode.SYNC);
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), FeatureLevel.NEWEST, _ -> settings.with(limits));
        cluster.pass(Duration.ofSeconds(5));
        cluster.createTopic(TOPIC, 1, "");
        var client = new TestClient(cluster, 0, "client");
        assertThat(send(client, limits.bodyBytes() + 1)).isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(send(client, limits.bodyBytes())).isEqualTo(Code.OK);
        cluster.pass(Duration.ofSeconds(1));
        var pull = Fields.builder()
                .add("consumerGroup", "pulling")
                .add("topic", TOPIC)
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 1)
                .add("sysFlag", 4)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0);

        var pulled = cluster.ask(0, RequestCode.PULL_MESSAGE, pull.build(), Response.NO_BODY);

        assertThat(pulled.body().byteSize())
                .isGreaterThan(limits.bodyBytes())
                .isLessThan(CLIENT_FRAME_BYTES - limits.propertiesBytes());
    }

    @ParameterizedTest
    @CsvSource({"16384, 16384, 16320", "16384, 16320, 16320", "17408, 16384, 16384", "1024, 1024, 1024"})
    void only_a_limit_near_the_frame_of_a_consumer_is_lowered(int frameKib, int bodyKib, int effectiveKib) {
        assertThat(limits(frameKib << 10, bodyKib << 10).bodyBytes()).isEqualTo(effectiveKib << 10);
    }

    private static Limits limits(int frameBytes, int bodyBytes) {
        return new Limits(frameBytes, 64 << 10, 128, bodyBytes, Short.MAX_VALUE, 127, 255, 120, 100);
    }

    private static Code send(TestClient client, int bodyBytes) {
        var message = client.message(TOPIC, _ -> {}).toBuilder().setBody(ByteString.copyFrom(new byte[bodyBytes]));
        return client.send(List.of(message.build())).getStatus().getCode();
    }
}
