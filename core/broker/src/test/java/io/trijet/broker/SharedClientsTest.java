// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.AssignmentQuery;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.ProducerConnections;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.LinkQuality;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Clients that are registered on one node and known on all.
class SharedClientsTest {
    private TestCluster cluster = started(ReplicationMode.SYNC);

    private static TestCluster started(ReplicationMode mode) {
        var cluster = new TestCluster(mode, 3);
        cluster.start();
        new TestClient(cluster, cluster.node(0)).sendMessage("T", "first");
        cluster.pass(Duration.ofSeconds(2));
        return cluster;
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    private TestClient consumer(int node, String id) {
        var client = client(node);
        var consumer = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                List.of(Subscription.ofTags("T", "*", 1)));
        var heartbeat = new Heartbeat(id, List.of("pg"), List.of(consumer), 0, false);
        assertThat(client.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode())
                        .code())
                .isZero();
        return client;
    }

    private Frame askMembers(int node) {
        return client(node).ask(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Fields.of("consumerGroup", "g"));
    }

    private List<String> members(int node) {
        var answer = askMembers(node);
        if (answer.code() != ResponseCode.SUCCESS) return List.of();
        return NameList.fromJson("consumerIdList", Json.read(answer.body())).names();
    }

    @Test
    void every_node_lists_the_clients_of_all_nodes() {
        consumer(0, "c0");
        consumer(1, "c1");
        consumer(2, "c1");
        cluster.pass(Duration.ofMillis(100));

        for (int node = 0; node < 3; node++) {
            assertThat(members(node)).containsExactly("c0", "c1");
            var consumers = client(node).ask(RequestCode.GET_CONSUMER_CONNECTION_LIST, Fields.of("consumerGroup", "g"));
            assertThat(ConsumerConnections.fromJson(Json.read(consumers.body())).connections())
                    .extracting(ClientConnection::clientId)
                    .containsExactlyInAnyOrder("c0", "c1");
            var producers =
                    client(node).ask(RequestCode.GET_PRODUCER_CONNECTION_LIST, Fields.of("producerGroup", "pg"));
            assertThat(ProducerConnections.fromJson(Json.read(producers.body())).connections())
                    .extracting(ClientConnection::clientId)
                    .containsExactlyInAnyOrder("c0", "c1");
        }
    }

    @Test
    void a_client_is_unregistered_everywhere_once_its_last_connection_closes() {
        var one = consumer(1, "c1");
        var other = consumer(2, "c1");
        one.hangUp();
        cluster.pass(Duration.ofMillis(100));
        assertThat(members(0)).containsExactly("c1");

        other.hangUp();
        cluster.pass(Duration.ofMillis(100));

        for (int node = 0; node < 3; node++) assertThat(members(node)).isEmpty();
    }

    @Test
    void a_missed_client_registration_is_fetched_after_the_link_is_repaired() {
        cluster.network.preventRelaying();
        cluster.network.cutOneWay(new NodeId("n1"), new NodeId("n0"));
        consumer(1, "c1");
        cluster.pass(Duration.ofMillis(100));
        assertThat(members(0)).isEmpty();

        cluster.network.healAll();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(members(0)).containsExactly("c1");
    }

    /// The official client would otherwise stay without queues until its next rebalance, 20 seconds later.
    @Test
    void a_consumer_that_got_a_stale_list_is_notified_when_it_registers_on_that_node() {
        var resident = consumer(0, "c0");
        cluster.network.cutOneWay(new NodeId("n1"), new NodeId("n0"));
        consumer(1, "c1");
        assertThat(members(0)).containsExactly("c0");
        cluster.network.healAll();
        cluster.pass(Duration.ofSeconds(3));
        resident.pushes.clear();

        var newcomer = consumer(0, "c1");
        cluster.pass(Duration.ofMillis(100));

        assertThat(newcomer.pushes).extracting(Frame::code).containsExactly(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED);
        assertThat(resident.pushes).isEmpty();
    }

    @Test
    void client_registrations_converge_despite_loss_duplicates_and_reordering() {
        cluster.network.quality(
                LinkQuality.PERFECT.withLoss(0.2).withRepeat(0.2).withReorder(0.2));
        for (int i = 0; i < 10; i++) consumer(1, "c" + i);
        cluster.network.quality(LinkQuality.PERFECT);
        cluster.pass(Duration.ofSeconds(3));

        assertThat(members(0)).hasSize(10);
        assertThat(members(2)).hasSize(10);
    }

    @Test
    void clients_of_a_node_that_is_down_are_forgotten() {
        consumer(1, "c1");
        consumer(2, "c2");
        cluster.pass(Duration.ofMillis(100));

        cluster.node(1).kill();
        cluster.pass(Duration.ofSeconds(4));

        assertThat(members(0)).containsExactly("c2");
    }

    @Test
    void a_restarted_node_lists_the_consumers_registered_on_other_nodes() {
        cluster = started(ReplicationMode.RAFT);
        consumer(1, "c1");
        cluster.node(2).kill();
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(2).start();
        cluster.until(() -> cluster.node(2).broker().view().serving());

        assertThat(members(2)).containsExactly("c1");
    }

    private String assignment(int node, String clientId) {
        var query = new AssignmentQuery("T", "g", clientId, "AVG", MessageModel.CLUSTERING);
        var answer = client(node).ask(RequestCode.QUERY_ASSIGNMENT, Fields.NONE, query.encode());
        assertThat(answer.code()).as(answer.remark()).isZero();
        return TestClient.text(answer.body());
    }

    @Test
    void a_restarted_node_returns_the_same_queue_assignment() {
        cluster = started(ReplicationMode.RAFT);
        consumer(1, "c1");
        cluster.pass(Duration.ofMillis(100));
        var before = assignment(1, "c1");
        assertThat(before).contains("\"queueId\":3");
        cluster.node(2).kill();
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(2).start();
        cluster.until(() -> cluster.node(2).broker().view().serving());

        assertThat(assignment(2, "c1")).isEqualTo(before);
    }

    /// On an empty list the client would give up what it has.
    @Test
    void a_client_whose_heartbeat_has_not_come_gets_no_assignment() {
        consumer(1, "c1");
        cluster.pass(Duration.ofMillis(100));

        assertThat(assignment(1, "c2")).isEqualTo("{}");
    }

    @Test
    void a_pull_uses_a_subscription_that_was_registered_on_another_node() {
        cluster = started(ReplicationMode.RAFT);
        consumer(0, "c1");
        cluster.pass(Duration.ofMillis(100));

        var answer = client(2).ask(RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 0));

        assertThat(answer.code()).as(answer.remark()).isZero();
    }
}
