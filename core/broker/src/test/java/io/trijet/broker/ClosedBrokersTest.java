// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Effect of `mqadmin wipeWritePerm`, `addWritePerm` and `updateTopic -o` on the routes of the default cluster.
class ClosedBrokersTest {
    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b", "broker-c"), UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.start();
        create(8, 6);
    }

    private Frame ask(int node, int code, Fields fields) {
        var answer = new TestClient(cluster, cluster.node(node)).ask(code, fields);
        cluster.pass(Duration.ofSeconds(1));
        return answer;
    }

    private void create(int queues, int permission) {
        var fields = Fields.builder()
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", permission)
                .add("topicFilterType", "SINGLE_TAG");
        for (int shard = 0; shard < 3; shard++) {
            var client = new TestClient(cluster, cluster.node(0), shard);
            assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build())
                            .code())
                    .isZero();
        }
        cluster.pass(Duration.ofSeconds(1));
    }

    private Frame wipe(int node, String broker) {
        return ask(node, RequestCode.WIPE_WRITE_PERM_OF_BROKER, Fields.of("brokerName", broker));
    }

    private TopicRoute route(int node) {
        return TopicRoute.fromJson(Json.read(ask(node, RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"))
                .body()));
    }

    private List<Integer> permissions(int node) {
        return route(node).queues().stream().map(QueueCounts::permission).toList();
    }

    private int sendTo(String broker) {
        var fields = Fields.builder()
                .addAll(TestClient.sendFields("T", 0, MessageProperties.NONE))
                .add("n", broker);
        var client = new TestClient(cluster, cluster.node(2));
        return client.ask(RequestCode.SEND_MESSAGE_V2, fields.build(), TestClient.bytes("body"))
                .code();
    }

    @Test
    void a_closed_broker_name_is_read_only_in_routes_but_still_accepts_sends() {
        for (int node = 0; node < 3; node++) {
            var wiped = wipe(node, "broker-a");
            assertThat(wiped.code()).isZero();
            assertThat(Integer.parseInt(TestClient.field(wiped, "wipeTopicCount")))
                    .isPositive();
        }

        for (int node = 0; node < 3; node++) assertThat(permissions(node)).containsExactly(4, 6, 6);
        assertThat(sendTo("broker-a")).isZero();
    }

    @Test
    void a_broker_name_stays_closed_after_a_restart_and_for_new_topics_until_it_is_reopened() {
        wipe(0, "broker-b");
        for (int node = 0; node < 3; node++) cluster.node(node).cutPower();
        cluster.start();
        create(4, 6);
        assertThat(permissions(2)).containsExactly(6, 4, 6);

        assertThat(ask(1, RequestCode.ADD_WRITE_PERM_OF_BROKER, Fields.of("brokerName", "broker-b"))
                        .code())
                .isZero();
        assertThat(permissions(0)).containsExactly(6, 6, 6);
    }

    @Test
    void reopening_a_broker_name_keeps_a_read_only_topic_read_only() {
        create(4, 4);
        wipe(0, "broker-b");
        ask(0, RequestCode.ADD_WRITE_PERM_OF_BROKER, Fields.of("brokerName", "broker-b"));

        assertThat(permissions(0)).containsExactly(4, 4, 4);
    }

    @Test
    void the_last_broker_name_stays_open_and_the_rejection_says_what_to_do() {
        assertThat(wipe(0, "broker-a").code()).isZero();
        assertThat(wipe(0, "broker-c").code()).isZero();

        var rejected = wipe(0, "broker-b");

        assertThat(rejected.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(rejected.remark()).contains("broker-b", ": trijet node drain");
        assertThat(permissions(1)).containsExactly(4, 6, 4);
        assertThat(wipe(0, "broker-a").code()).isZero();
    }

    @Test
    void closing_an_unknown_broker_name_affects_no_topics() {
        assertThat(TestClient.field(wipe(0, "broker-x"), "wipeTopicCount")).isEqualTo("0");
    }

    @Test
    void clients_cannot_change_closed_broker_names_through_the_key_value_config() {
        wipe(0, "broker-a");
        var mark = Fields.of("namespace", "TRIJET_CLOSED_BROKERS", "key", "broker-a", "value", "");

        assertThat(ask(0, RequestCode.DELETE_KV_CONFIG, mark).remark()).contains("addWritePerm");
        assertThat(ask(0, RequestCode.PUT_KV_CONFIG, mark).remark()).contains("wipeWritePerm");
        assertThat(permissions(0)).containsExactly(4, 6, 6);
    }

    private Optional<String> order() {
        return route(1).orderedQueues();
    }

    @Test
    void the_order_config_is_in_the_route_only_while_all_of_its_queues_exist() {
        var text = "broker-a:8;broker-b:8;broker-c:8";
        ask(0, RequestCode.PUT_KV_CONFIG, Fields.of("namespace", "ORDER_TOPIC_CONFIG", "key", "T", "value", text));
        assertThat(order()).hasValue(text);

        create(4, 6);
        assertThat(order()).isEmpty();

        create(8, 6);
        assertThat(order()).hasValue(text);
    }
}
