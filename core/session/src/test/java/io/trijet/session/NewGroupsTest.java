// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.receivingSimply;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.replication.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whether the group that a version 5 consumer creates is ordered.
final class NewGroupsTest {
    private static final String FIFO = "orders";

    private static SimulatedGrpcCluster withFifoTopic(SimulatedGrpcCluster cluster) {
        cluster.createTopic(FIFO, 1, "+message.type=FIFO");
        return cluster;
    }

    /// Whether the consumer is told to consume in order.
    private static boolean start(SimulatedGrpcCluster cluster, int node, String... topics) {
        var stream =
                new TestClient(cluster, node, "first").stream(TestClient.subscriber(ClientType.PUSH_CONSUMER, topics));
        return stream.received(TelemetryCommand.class)
                .getFirst()
                .getSettings()
                .getSubscription()
                .getFifo();
    }

    private static Optional<Boolean> isOrdered(SimulatedGrpcCluster cluster) {
        cluster.pass(Duration.ofSeconds(1));
        return Optional.ofNullable(cluster.node(0).broker().catalog().whole().group(GROUP))
                .map(GroupConfig::orderly);
    }

    @ParameterizedTest
    @CsvSource({"0, orders, true", "1, orders, true", "2, orders, true", "1, orders jobs, false", "1, jobs, false"})
    void a_new_group_is_ordered_if_it_subscribes_only_to_fifo_topics(int node, String topics, boolean wanted)
            throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());

        assertThat(start(cluster, node, topics.split(" ", -1))).isEqualTo(wanted);
        assertThat(isOrdered(cluster)).contains(wanted);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void the_first_receive_decides_for_a_consumer_that_starts_without_subscriptions(int node) throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());
        var client = new TestClient(cluster, node, "first");
        for (int i = 0; i < 2; i++) client.send(FIFO, system -> system.setMessageGroup("a"));
        client.stream(TestClient.consumer(ClientType.SIMPLE_CONSUMER));
        client.heartbeat();
        assertThat(isOrdered(cluster)).isEmpty();

        assertThat(shown(client.receive(receivingSimply(FIFO).setBatchSize(1)))).containsExactly("0/1");

        assertThat(client.receive(receivingSimply(FIFO))).isEmpty();
        assertThat(isOrdered(cluster)).contains(true);
    }

    @Test
    void a_consumer_does_not_start_before_its_new_group_is_stored() throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());
        cluster.node(0).machine().pause();
        cluster.node(2).machine().pause();
        cluster.pass(Duration.ofSeconds(3));
        var client = new TestClient(cluster, 1, "first");
        var settings = TelemetryCommand.newBuilder().setSettings(TestClient.subscriber(ClientType.PUSH_CONSUMER, FIFO));

        var stream = client.begin(settings.build(), Duration.ofDays(365));
        var receive = client.begin(receivingSimply(FIFO).build(), TestClient.TIMEOUT);
        cluster.pass(Duration.ofSeconds(70));

        assertThat(receive.received(ReceiveMessageResponse.class))
                .singleElement()
                .satisfies(part -> assertThat(part.getStatus().getCode()).isEqualTo(Code.PROXY_TIMEOUT));
        assertThat(stream.received(TelemetryCommand.class)).isEmpty();
        cluster.node(0).machine().resume();
        cluster.node(2).machine().resume();
        cluster.await(() -> !stream.received(TelemetryCommand.class).isEmpty());
        assertThat(stream.received(TelemetryCommand.class))
                .singleElement()
                .matches(command -> command.getSettings().getSubscription().getFifo());
    }

    @Test
    void a_consumer_does_not_wait_for_a_group_that_the_limit_leaves_no_room_for() throws IOException {
        var limits = BrokerLimits.defaults().with(Limit.MAX_SUBSCRIPTION_GROUPS, 1);
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), FeatureLevel.NEWEST, usual -> usual.with(limits));
        cluster.pass(Duration.ofSeconds(5));
        withFifoTopic(cluster).createGroup("only", "{}");

        assertThat(start(cluster, 1, FIFO)).isFalse();
        assertThat(isOrdered(cluster)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void two_first_receives_at_once_both_keep_the_order(int node) throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());
        var client = new TestClient(cluster, node, "first");
        for (int i = 0; i < 2; i++) client.send(FIFO, system -> system.setMessageGroup("a"));
        var request = receivingSimply(FIFO).setBatchSize(1).build();

        var calls = List.of(client.begin(request, TestClient.TIMEOUT), client.begin(request, TestClient.TIMEOUT));

        assertThat(calls.stream().flatMap(call -> shown(client.messages(call)).stream()))
                .containsExactly("0/1");
        assertThat(isOrdered(cluster)).contains(true);
    }

    @Test
    void a_group_that_exists_stays_unordered() throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());
        cluster.createGroup(GROUP, "{}");

        assertThat(start(cluster, 1, FIFO)).isFalse();
        assertThat(isOrdered(cluster)).contains(false);
    }

    /// Earlier versions stored no group for a consumer that never reached the leader.
    @Test
    void a_group_that_has_consumed_without_being_stored_stays_unordered() throws IOException {
        var cluster = withFifoTopic(new SimulatedGrpcCluster());
        var pop = Fields.builder()
                .add("consumerGroup", GROUP)
                .add("topic", FIFO)
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 10_000)
                .add("pollTime", 0);
        assertThat(cluster.ask(0, RequestCode.POP_MESSAGE, pop.build(), Response.NO_BODY)
                        .code())
                .isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(isOrdered(cluster)).isEmpty();

        assertThat(start(cluster, 1, FIFO)).isFalse();
        assertThat(isOrdered(cluster)).contains(false);
    }

    @Test
    void until_an_upgrade_is_finished_consumers_start_without_order_at_every_node() throws IOException {
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), FeatureLevel.POP, UnaryOperator.identity());
        cluster.pass(Duration.ofSeconds(5));
        withFifoTopic(cluster);

        for (int node = 0; node < 3; node++)
            assertThat(start(cluster, node, FIFO)).isFalse();
        assertThat(isOrdered(cluster)).contains(false);
    }
}
