// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.protocol.Fields;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the leader serves to its own clients, it also serves to those of the other nodes.
final class ForwardedSizesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_filter_above_the_header_limit_works_on_every_node(int node) throws IOException {
        var client = new TestClient(new SimulatedGrpcCluster(), node, "client");
        var tags = IntStream.range(0, 2000)
                .mapToObj(i -> new UUID(0, i).toString())
                .toList();
        client.send(TOPIC, properties -> properties.setTag("other"));
        client.send(TOPIC, properties -> properties.setTag(tags.getLast()));
        var request = TestClient.receivingSimply(TOPIC);
        request.getFilterExpressionBuilder().setExpression(String.join("||", tags));

        assertThat(TestClient.shown(client.receive(request))).containsExactly("1/1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void messages_that_together_exceed_the_frame_limit_are_received_on_every_node(int node) throws IOException {
        var limits = new Limits(128 << 10, 64 << 10, 128, 64 << 10, Short.MAX_VALUE, 127, 255, 120, 100);
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), FeatureLevel.NEWEST, settings -> settings.with(limits));
        cluster.pass(Duration.ofSeconds(5));
        cluster.createTopic(TOPIC, 1, "");
        var client = new TestClient(cluster, node, "client");
        var body = ByteString.copyFrom(new byte[50_000]);
        for (int i = 0; i < 3; i++) {
            var message = client.message(TOPIC, _ -> {}).toBuilder().setBody(body);
            assertThat(client.send(List.of(message.build())).getStatus().getCode())
                    .isEqualTo(Code.OK);
        }

        assertThat(client.receive()).extracting(Message::getBody).containsExactly(body, body, body);
    }

    /// The first registration fits in a JSON text. The second has too many values, and the third too many bytes.
    @ParameterizedTest
    @CsvSource({"120, 1000, 0, true", "135, 1000, 0, false", "80, 100, 100, false"})
    void a_large_registration_does_not_hide_the_other_clients_of_its_node(
            int topics, int tags, int wideChars, boolean fits) throws IOException {
        var cluster = new SimulatedGrpcCluster();
        var filter = IntStream.range(0, tags)
                .mapToObj(i -> "订".repeat(wideChars) + i)
                .collect(Collectors.joining("||"));
        var settings = TestClient.consumer(ClientType.PUSH_CONSUMER);
        for (int i = 0; i < topics; i++) {
            var subscription = settings.getSubscriptionBuilder().addSubscriptionsBuilder();
            subscription
                    .setTopic(TestClient.named(TOPIC + i))
                    .getExpressionBuilder()
                    .setExpression(filter);
        }
        new TestClient(cluster, 0, "large").stream(settings);
        new TestClient(cluster, 0, "small").withStream();
        assertThat(cluster.clients(0)).containsExactly("large", "small");

        var group = Fields.of("consumerGroup", TestClient.GROUP);
        var members = HeapBytes.text(cluster.ask(1, RequestCode.GET_CONSUMER_CONNECTION_LIST, group, Response.NO_BODY)
                .body());

        assertThat(members).contains("small");
        assertThat(members.contains("large")).isEqualTo(fits);
    }
}
