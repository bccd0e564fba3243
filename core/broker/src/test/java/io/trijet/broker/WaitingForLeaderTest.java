// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests that arrive while their shard has no leader and will elect one.
class WaitingForLeaderTest {
    /// The promoted leader may have no replica yet.
    private static final Object[] STORED = {ResponseCode.SUCCESS, ResponseCode.SLAVE_NOT_AVAILABLE};

    private TestCluster cluster = started(UnaryOperator.identity());

    private static TestCluster started(UnaryOperator<NodeConfig.Settings> change) {
        var cluster = new TestCluster(ReplicationMode.RAFT, 3, change);
        cluster.start();
        new TestClient(cluster, cluster.node(0)).sendMessage("T", "first");
        cluster.pass(Duration.ofSeconds(1));
        return cluster;
    }

    /// Node 0 dies, and the others know that it led no longer.
    private void loseLeader() {
        cluster.node(0).kill();
        cluster.until(() -> cluster.node(1).shard().replication().leader().isEmpty()
                && cluster.node(2).shard().replication().leader().isEmpty());
    }

    private void promote(int node) {
        cluster.node(node).broker().promote(TestCluster.SHARD, true, _ -> {});
    }

    private long stored(int node) {
        return cluster.node(node).shard().queues().stream()
                .filter(queue -> queue.queue().equals(new QueueKey("T", 0)))
                .mapToLong(NodeView.QueueView::maxOffset)
                .sum();
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    @Test
    void a_send_waits_for_a_leader_and_is_then_stored_locally_or_forwarded() {
        loseLeader();
        var here = client(1);
        var elsewhere = client(2);
        int one = here.sendMessage("T", 0, "one", MessageProperties.NONE);
        int other = elsewhere.sendMessage("T", 0, "other", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(300));
        assertThat(here.isAnswered(one) || elsewhere.isAnswered(other)).isFalse();

        promote(1);

        assertThat(here.await(one).code()).isIn(STORED);
        assertThat(elsewhere.await(other).code()).isIn(STORED);
        cluster.until(() -> stored(1) == 3);
    }

    @Test
    void a_send_that_times_out_waiting_for_a_leader_closes_its_connection_and_is_never_stored() {
        loseLeader();
        var client = client(1);
        long sent = cluster.world.nanos();
        int number = client.sendMessage("T", 0, "late", MessageProperties.NONE);

        cluster.until(() -> client.isClosed);

        assertThat(client.isAnswered(number)).isFalse();
        assertThat(cluster.world.nanos() - sent)
                .isBetween(
                        Duration.ofMillis(1900).toNanos(),
                        Duration.ofMillis(2200).toNanos());
        promote(1);
        cluster.until(() -> cluster.node(1).leads(0));
        cluster.pass(Duration.ofSeconds(2));
        assertThat(stored(1)).isEqualTo(1);
    }

    @Test
    void a_send_whose_client_went_away_is_never_stored() {
        loseLeader();
        var client = client(1);
        client.sendMessage("T", 0, "gone", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(200));
        client.hangUp();
        cluster.pass(Duration.ofMillis(200));

        promote(1);
        cluster.until(() -> cluster.node(1).leads(0));
        cluster.pass(Duration.ofSeconds(2));

        assertThat(stored(1)).isEqualTo(1);
    }

    /// Its connection broke, nobody has noticed yet that the leader is dead: nothing is sent into the void.
    @Test
    void a_send_for_a_leader_that_cannot_be_reached_waits_for_the_next() {
        var client = client(1);
        cluster.node(0).kill();
        cluster.pass(Duration.ofMillis(5));
        assertThat(cluster.node(1).shard().replication().leader()).isPresent();
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(500));
        assertThat(client.isAnswered(number) || client.isClosed).isFalse();

        promote(1);

        assertThat(client.await(number).code()).isIn(STORED);
        assertThat(cluster.node(1).count(BrokerMetric.REQUESTS_FORWARDED)).isZero();
    }

    @Test
    void a_send_waits_for_an_unreachable_leader_and_is_forwarded_once_it_is_reachable() {
        var client = client(1);
        cluster.network.cut(new NodeId("n0"), new NodeId("n1"));
        cluster.network.breakConnection(new NodeId("n0"), new NodeId("n1"));
        cluster.pass(Duration.ofMillis(5));
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(100));
        assertThat(client.isAnswered(number) || client.isClosed).isFalse();

        cluster.network.healAll();

        assertThat(client.await(number).code()).isIn(STORED);
        assertThat(stored(0)).isEqualTo(2);
    }

    @Test
    void a_route_request_waits_only_briefly_if_another_node_still_reaches_the_leader() {
        cluster.network.cut(new NodeId("n0"), new NodeId("n1"));
        cluster.until(() -> cluster.node(1).shard().replication().leader().isEmpty());
        var client = client(1);
        int route = client.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
        cluster.pass(Duration.ofMillis(510));
        assertThat(client.isAnswered(route)).isTrue();
        assertThat(route(route, client).brokers().getFirst().addresses()).containsEntry(0L, "10.0.0.1:10911");
    }

    @Test
    void a_leader_only_query_waits_for_a_leader() {
        loseLeader();
        var client = client(2);
        int max = client.send(RequestCode.GET_MAX_OFFSET, Fields.of("topic", "T", "queueId", "0"));
        cluster.pass(Duration.ofMillis(300));
        assertThat(client.isAnswered(max)).isFalse();

        promote(1);

        assertThat(client.await(max).code()).isZero();
    }

    /// The new leader does not know yet how far the log was safe: its first record is with nobody else.
    @Test
    void a_query_waits_until_the_new_leaders_term_is_committed() {
        loseLeader();
        cluster.network.cut(new NodeId("n1"), new NodeId("n2"));
        promote(1);
        cluster.until(() -> cluster.node(1).leads(0));
        var client = client(1);
        var queries = List.of(
                client.send(RequestCode.GET_MAX_OFFSET, Fields.of("topic", "T", "queueId", "0")),
                client.send(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        Fields.of("consumerGroup", "G", "topic", "T", "queueId", "0")),
                client.send(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        Fields.of("topic", "T", "queueId", "0", "timestamp", "0")));
        cluster.pass(Duration.ofMillis(500));
        assertThat(queries).noneMatch(client::isAnswered);
        assertThat(client.isClosed).isFalse();

        cluster.network.healAll();

        assertThat(queries).allMatch(number -> client.await(number).code() == ResponseCode.SUCCESS);
    }

    @Test
    void requests_that_wait_for_a_leader_are_bounded_in_number_and_in_bytes() {
        cluster = started(settings ->
                settings.with(BrokerLimits.defaults().with(Limit.MAX_PARKED, 2).with(Limit.MAX_PARKED_BYTES, 1000)));
        loseLeader();
        var early = client(1);
        var large = client(1);
        var third = client(1);
        int one = early.sendMessage("T", 0, "one", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(10));
        large.sendMessage("T", 0, "x".repeat(1000), MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(10));
        int two = early.sendMessage("T", 0, "two", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(10));
        third.sendMessage("T", 0, "three", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(200));

        assertThat(large.isClosed).isTrue();
        assertThat(third.isClosed).isTrue();
        assertThat(early.isClosed).isFalse();

        promote(1);
        assertThat(early.await(one).code()).isIn(STORED);
        assertThat(early.await(two).code()).isIn(STORED);
        cluster.until(() -> stored(1) == 3);
    }

    private TopicRoute route(int number, TestClient client) {
        return TopicRoute.fromJson(Json.read(client.await(number).body()));
    }

    @Test
    void a_route_request_is_held_until_the_leader_is_known() {
        loseLeader();
        var client = client(2);
        int asked = client.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
        cluster.pass(Duration.ofMillis(300));
        assertThat(client.isAnswered(asked)).isFalse();

        promote(1);

        assertThat(route(asked, client).brokers().getFirst().addresses()).containsEntry(0L, "10.0.0.2:10911");
    }

    @Test
    void a_large_route_request_is_not_held() {
        loseLeader();
        var client = client(2);
        int asked = client.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T".repeat(30_000)));
        cluster.pass(Duration.ofMillis(300));

        assertThat(client.isAnswered(asked)).isTrue();
    }

    @Test
    void a_route_without_a_leader_is_returned_2_s_after_the_leader_was_lost() {
        loseLeader();
        long lost = cluster.world.nanos();
        cluster.pass(Duration.ofSeconds(1));
        var client = client(2);
        int asked = client.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));

        assertThat(route(asked, client).brokers().getFirst().addresses())
                .hasToString("{2=10.0.0.2:10911, 3=10.0.0.3:10911}");
        assertThat(cluster.world.nanos() - lost)
                .isBetween(
                        Duration.ofMillis(1500).toNanos(),
                        Duration.ofMillis(2200).toNanos());
    }

    @Test
    void sends_wait_during_a_leadership_transfer_and_nothing_is_appended() {
        var client = client(0);
        int before = client.sendMessage("T", 0, "before", MessageProperties.NONE);
        cluster.until(() -> client.isAnswered(before));
        cluster.node(0).broker().transfer(TestCluster.SHARD, new NodeId("n1"), _ -> {});
        cluster.pass(Duration.ofMillis(50));
        long end = cluster.node(0).shard().replication().end();
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        int elsewhere = client(1).sendMessage("T", 0, "waits too", MessageProperties.NONE);
        cluster.pass(TransferringReplication.TRY.minusMillis(150));

        assertThat(elsewhere).isPositive();
        assertThat(client.isAnswered(number)).isFalse();
        assertThat(cluster.node(0).shard().replication().end()).isEqualTo(end);

        assertThat(client.await(number).code()).isZero();
        cluster.until(() -> stored(0) == 4);
    }

    /// Tools and the mirror take `SYSTEM_ERROR` to be permanent.
    @ParameterizedTest
    @ValueSource(ints = {RequestCode.GET_ACCOUNTS, RequestCode.GET_CONSUME_STATS})
    void a_query_for_offsets_during_a_transfer_is_rejected_as_busy_and_succeeds_afterwards(int code) {
        var client = client(0);
        var fields = Fields.of("consumerGroup", "G", "topic", "T");
        cluster.node(0).broker().transfer(TestCluster.SHARD, new NodeId("n1"), _ -> {});
        cluster.pass(Duration.ofMillis(50));

        assertThat(client.ask(code, fields).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);

        cluster.pass(TransferringReplication.TRY);
        assertThat(client.ask(code, fields).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void a_forwarded_send_that_waits_during_a_transfer_is_forwarded_again_to_the_new_leader() {
        cluster.node(0).broker().transfer(TestCluster.SHARD, new NodeId("n2"), _ -> {});
        cluster.pass(Duration.ofMillis(50));
        var client = client(1);
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(50));

        promote(2);

        assertThat(client.await(number).code()).isIn(STORED);
        assertThat(client.isClosed).isFalse();
        assertThat(cluster.node(1).count(BrokerMetric.FORWARDED_BACK)).isEqualTo(1);
        assertThat(cluster.node(1).count(BrokerMetric.REQUESTS_FORWARDED)).isEqualTo(2);
        cluster.until(() -> stored(2) == 2);
    }

    @Test
    void a_send_forwarded_to_a_draining_leader_is_stored_by_the_next_leader() {
        cluster.node(0).broker().drain(() -> {});
        var client = client(1);
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(50));
        assertThat(client.isAnswered(number) || client.isClosed).isFalse();

        promote(2);

        assertThat(client.await(number).code()).isIn(STORED);
        cluster.until(() -> stored(2) == 2);
    }

    /// n1 has not heard of the new leader yet. It does not ask the old one again and again meanwhile.
    @Test
    void a_send_returned_by_a_former_leader_waits_until_its_node_knows_the_new_leader() {
        cluster.network.preventRelaying();
        cluster.network.cutOneWay(new NodeId("n2"), new NodeId("n1"));
        promote(2);
        cluster.until(() -> cluster.node(0).shard().replication().leader().equals(Optional.of(new NodeId("n2"))));
        var client = client(1);
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(200));
        assertThat(client.isAnswered(number) || client.isClosed).isFalse();
        assertThat(cluster.node(1).count(BrokerMetric.REQUESTS_FORWARDED)).isEqualTo(1);

        cluster.network.healAll();

        assertThat(client.await(number).code()).isIn(STORED);
        assertThat(cluster.node(1).count(BrokerMetric.REQUESTS_FORWARDED)).isEqualTo(2);
        cluster.until(() -> stored(2) == 2);
    }

    @Test
    void a_send_that_commits_after_the_slave_timeout_still_gets_a_success_response() {
        cluster =
                started(settings -> settings.with(settings.limits().with(Limit.SLAVE_TIMEOUT, Duration.ofMillis(100))));
        var client = client(0);
        client.sendMessage("T", "before");
        cluster.network.cutOneWay(new NodeId("n1"), new NodeId("n0"));
        cluster.network.cutOneWay(new NodeId("n2"), new NodeId("n0"));
        int number = client.sendMessage("T", 0, "undecided", MessageProperties.NONE);

        cluster.pass(Duration.ofMillis(200));
        assertThat(client.isAnswered(number) || client.isClosed).isFalse();
        cluster.network.healAll();

        assertThat(client.await(number).code()).isZero();
        assertThat(stored(0)).isEqualTo(3);
    }
}
