// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Brokers of RocketMQ that register with a node's name server (`foreign-brokers`), by the rules of RocketMQ's.
class ForeignBrokersTest {
    private static final String OLD = "broker-old";
    private static final String ADDRESS = "10.0.0.8:10911";

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.SINGLE,
            1,
            settings -> settings.with(new NameServerSettings(true, "", Optional.empty()))
                    .with(settings.limits().with(Limit.MAX_FOREIGN_BROKERS, 3).with(Limit.MAX_FOREIGN_TOPICS, 6)));

    private TestClient client() {
        return new TestClient(cluster, cluster.node(0));
    }

    private static Fields who(String broker, String address, int id) {
        return Fields.builder()
                .add("brokerName", broker)
                .add("brokerAddr", address)
                .add("clusterName", "DefaultCluster")
                .add("brokerId", id)
                .add("haServerAddr", address + "1")
                .build();
    }

    private static Frame register(TestClient from, Fields who, DataVersion version, TopicConfig... topics) {
        var body = JsonObject.builder()
                .put("filterServerList", List.<JsonObject>of(), topic -> topic)
                .put("topicConfigSerializeWrapper", new TopicConfigs(List.of(topics), version).toJson())
                .build();
        return from.ask(RequestCode.REGISTER_BROKER, who, Json.writeBytes(body));
    }

    private static DataVersion version(int number) {
        return new DataVersion(number, 0, 1);
    }

    private static TopicConfig topic(String name, int queues) {
        return TopicConfig.of(name, queues, 6);
    }

    /// The broker `OLD` with two topics.
    private TestClient registered() {
        var old = client();
        assertThat(register(old, who(OLD, ADDRESS, 0), version(1), topic("T", 4), topic("U", 4))
                        .code())
                .isZero();
        return old;
    }

    private Optional<TopicRoute> route(String topic) {
        var answer = client().ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", topic));
        if (answer.code() == ResponseCode.TOPIC_NOT_EXIST) return Optional.empty();
        assertThat(answer.code()).isZero();
        return Optional.of(TopicRoute.fromJson(Json.read(answer.body())));
    }

    /// The topic's queues as `broker:queues:permission`.
    private List<String> queues(String topic) {
        return route(topic).stream()
                .flatMap(route -> route.queues().stream())
                .map(counts -> counts.brokerName() + ":" + counts.writeQueues() + ":" + counts.permission())
                .toList();
    }

    private List<String> names(int code, Fields fields) {
        return NameList.fromJson(
                        "topicList", Json.read(client().ask(code, fields).body()))
                .names();
    }

    @Test
    void topics_of_a_foreign_broker_appear_in_routes_beside_our_own() {
        cluster.start();
        client().sendMessage("T", "makes it here");
        registered();

        assertThat(queues("T")).containsExactly("broker-a:4:6", "broker-old:4:6");
        assertThat(queues("U")).containsExactly("broker-old:4:6");
        assertThat(route("U").orElseThrow().brokers().getFirst().addresses()).containsEntry(0L, ADDRESS);
        assertThat(names(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Fields.NONE))
                .contains("T", "U")
                .doesNotHaveDuplicates();
        assertThat(names(RequestCode.GET_TOPICS_BY_CLUSTER, Fields.of("cluster", "DefaultCluster")))
                .containsExactly("T", "U");
        assertThat(names(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, Fields.NONE))
                .contains("DefaultCluster", OLD);
        var info = ClusterInfo.fromJson(Json.read(
                client().ask(RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE).body()));
        assertThat(info.clusters()).containsEntry("DefaultCluster", List.of(OLD));
        assertThat(info.ownBrokers()).extracting("brokerName").containsExactly(TestCluster.SHARD);
        assertThat(cluster.node(0).count(BrokerMetric.FOREIGN_BROKERS_REFUSED)).isZero();
    }

    @Test
    void registration_is_rejected_unless_foreign_brokers_are_enabled() {
        var other = new TestCluster(ReplicationMode.SINGLE, 1);
        other.start();

        var rejected = register(
                new TestClient(other, other.node(0)), who(OLD, ADDRESS, 0), version(1), topic("T", 4), topic("U", 4));

        assertThat(rejected.code()).isEqualTo(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        assertThat(rejected.remark()).contains("foreign-brokers = true");
    }

    @Test
    void a_name_of_this_cluster_is_rejected() {
        cluster.start();

        var rejected = register(client(), who(TestCluster.SHARD, ADDRESS, 0), version(1), topic("T", 4), topic("U", 4));

        assertThat(rejected.remark()).contains("already has a broker name broker-a");
        assertThat(queues("U")).isEmpty();
        assertThat(cluster.node(0).count(BrokerMetric.FOREIGN_BROKERS_REFUSED)).isOne();
    }

    @Test
    void a_broker_is_gone_at_once_when_its_connection_closes() {
        cluster.start();
        var old = registered();
        register(old, who("other", "10.0.0.9:10911", 0), version(1), topic("T", 2), topic("V", 2));
        assertThat(queues("T")).hasSize(2);

        old.hangUp();
        cluster.pass(Duration.ofMillis(100));

        assertThat(queues("T")).isEmpty();
        assertThat(cluster.node(0).count(BrokerMetric.FOREIGN_BROKERS_LOST)).isEqualTo(2);
    }

    @Test
    void a_broker_is_gone_after_two_minutes_of_silence() {
        cluster.start();
        var old = registered();
        cluster.pass(Duration.ofSeconds(110));
        old.ask(RequestCode.BROKER_HEARTBEAT, who(OLD, ADDRESS, 0));
        cluster.pass(Duration.ofSeconds(110));
        assertThat(queues("T")).hasSize(1);

        cluster.pass(Duration.ofSeconds(12));

        assertThat(queues("T")).isEmpty();
    }

    @Test
    void a_foreign_broker_that_unregisters_leaves_the_routes() {
        cluster.start();
        var old = registered();
        var slave = client();
        var reported = register(slave, who(OLD, "10.0.0.9:10911", 1), version(1), topic("T", 9), topic("U", 9));
        assertThat(TestClient.field(reported, "masterAddr")).isEqualTo(ADDRESS);
        assertThat(TestClient.field(reported, "haServerAddr")).isEqualTo(ADDRESS + "1");
        assertThat(queues("T")).containsExactly("broker-old:4:6");

        old.ask(RequestCode.UNREGISTER_BROKER, who(OLD, ADDRESS, 0));
        assertThat(route("T").orElseThrow().brokers().getFirst().addresses()).containsOnlyKeys(1L);

        slave.ask(RequestCode.UNREGISTER_BROKER, who(OLD, "10.0.0.9:10911", 1));
        assertThat(queues("T")).isEmpty();
    }

    @Test
    void topics_change_with_their_version_and_stay_until_they_are_deleted() {
        cluster.start();
        var old = registered();
        var who = who(OLD, ADDRESS, 0);

        register(old, who, version(1), topic("T", 8));
        assertThat(queues("T")).containsExactly("broker-old:4:6");
        var asked = old.ask(RequestCode.QUERY_DATA_VERSION, who, version(2).encode());
        assertThat(TestClient.field(asked, "changed")).isEqualTo("true");

        register(old, who, version(2), topic("T", 8));
        assertThat(queues("T")).containsExactly("broker-old:8:6");
        assertThat(queues("U")).containsExactly("broker-old:4:6");
        asked = old.ask(RequestCode.QUERY_DATA_VERSION, who, version(2).encode());
        assertThat(TestClient.field(asked, "changed")).isEqualTo("false");

        old.ask(RequestCode.DELETE_TOPIC_IN_NAMESRV, Fields.of("topic", "U", "clusterName", "trijet"));
        assertThat(queues("U")).hasSize(1);
        old.ask(RequestCode.DELETE_TOPIC_IN_NAMESRV, Fields.of("topic", "U", "clusterName", "DefaultCluster"));
        assertThat(queues("U")).isEmpty();
    }

    @Test
    void a_single_topic_registration_from_an_unknown_broker_is_rejected() {
        cluster.start();

        assertThat(register(client(), who(OLD, ADDRESS, 0), version(1), topic("T", 4))
                        .remark())
                .contains("is not registered yet");
        assertThat(queues("T")).isEmpty();
    }

    @Test
    void a_master_of_an_earlier_term_does_not_come_back() {
        cluster.start();
        var who = who(OLD, ADDRESS, 0);
        register(client(), who, new DataVersion(1, 7, 1), topic("T", 4), topic("U", 4));

        var late = register(
                client(), who(OLD, "10.0.0.9:10911", 0), new DataVersion(2, 6, 2), topic("T", 4), topic("U", 4));

        assertThat(late.remark()).contains("has replaced 10.0.0.9:10911");
        assertThat(route("T").orElseThrow().brokers().getFirst().addresses()).containsEntry(0L, ADDRESS);
    }

    /// In RocketMQ it is open again once it registers a change.
    @Test
    void a_broker_that_was_closed_to_producers_stays_closed_whatever_it_registers() {
        cluster.start();
        var old = registered();
        var name = Fields.of("brokerName", OLD);
        assertThat(TestClient.field(client().ask(RequestCode.WIPE_WRITE_PERM_OF_BROKER, name), "wipeTopicCount"))
                .isEqualTo("2");

        register(old, who(OLD, ADDRESS, 0), version(2), topic("T", 4), topic("U", 4), topic("V", 4));
        assertThat(queues("V")).containsExactly("broker-old:4:4");

        client().ask(RequestCode.ADD_WRITE_PERM_OF_BROKER, name);
        assertThat(queues("V")).containsExactly("broker-old:4:6");
    }

    @Test
    void a_topic_registration_changes_the_queue_config_of_a_foreign_broker_at_once() {
        cluster.start();
        registered();
        var changed = new TopicRoute(
                List.of(),
                List.of(new QueueCounts(OLD, 4, 4, 4, 0), new QueueCounts("nobody", 4, 4, 6, 0)),
                Optional.empty());

        client().ask(RequestCode.REGISTER_TOPIC_IN_NAMESRV, Fields.of("topic", "T"), changed.encode());

        assertThat(queues("T")).containsExactly("broker-old:4:4");
    }

    /// A consumer that gets a route without a broker leaves its queues.
    @Test
    void a_restarted_node_serves_no_route_until_the_foreign_brokers_have_registered_again() {
        cluster.start();
        registered();
        restart();
        var early = client();
        early.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
        cluster.until(() -> early.isClosed);

        registered();

        assertThat(queues("T")).hasSize(1);
    }

    @Test
    void a_node_does_not_wait_for_brokers_that_do_not_come_back() {
        cluster.start();
        registered();
        restart();
        cluster.pass(Duration.ofSeconds(36));
        assertThat(queues("T")).isEmpty();

        restart();
        assertThat(queues("T")).isEmpty();
    }

    @Test
    void registrations_count_in_the_memory_budget_until_their_connection_closes() {
        cluster.node(0).machine.heap(1 << 20);
        cluster.start();
        var memory = cluster.node(0).machine.environment().memory();
        var old = client();
        var who = who(OLD, ADDRESS, 0);
        int share = (int) memory.limitBytes(MemoryShare.CLIENTS);
        var large = new TopicConfig[] {topic("T".repeat(share / 3), 1), topic("U".repeat(share / 3), 1)};
        var further = topic("V".repeat(share / 3), 1);
        assertThat(register(old, who, version(1), large).code()).isZero();

        assertThat(register(old, who, version(2), further).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        var others = memory.open(MemoryHolder.SESSIONS);
        others.set(share);
        assertThat(register(old, who, version(2), large).code()).as("a renewal").isZero();
        others.set(0);

        old.hangUp();
        cluster.until(() -> memory.usedBytes(MemoryShare.CLIENTS) == 0);
        assertThat(register(client(), who, version(2), further, large[0]).code())
                .isZero();
    }

    @Test
    void a_broker_stays_registered_and_gets_an_error_if_the_ordered_topics_do_not_fit_in_memory() {
        cluster.start();
        var old = client();
        for (int i = 0; i < 260; i++) {
            var entry = Fields.of("namespace", "ORDER_TOPIC_CONFIG", "key", "t" + i, "value", "v".repeat(4096));
            assertThat(old.ask(RequestCode.PUT_KV_CONFIG, entry).code()).isZero();
        }
        var memory = cluster.node(0).machine.environment().memory();
        var others = memory.open(MemoryHolder.HTTP_RESPONSES);
        others.set(memory.limitBytes(MemoryShare.REQUESTS) - (1 << 20));
        var who = who(OLD, ADDRESS, 0);

        var busy = register(old, who, version(1), topic("T", 4), topic("U", 4));

        assertThat(busy.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(queues("U")).containsExactly("broker-old:4:6");
        others.set(0);
        var renewed = register(old, who, version(1), topic("T", 4), topic("U", 4));
        assertThat(renewed.body().byteSize()).isGreaterThan(1 << 20);
    }

    @Test
    void the_names_of_lost_brokers_do_not_accumulate() {
        cluster.start();
        for (int i = 0; i < 10; i++) {
            var lost = client();
            assertThat(register(lost, who("lost-" + i, ADDRESS, 0), version(1)).code())
                    .isZero();
            lost.hangUp();
            cluster.pass(Duration.ofMillis(100));
        }

        var expected = cluster.node(0).machine.disk().bytes("foreign-brokers");
        assertThat(TestClient.text(MemorySegment.ofArray(expected)).lines())
                .contains("lost-9")
                .hasSizeLessThanOrEqualTo(3);
    }

    private void restart() {
        cluster.node(0).kill();
        cluster.start();
    }

    @Test
    void the_numbers_of_foreign_brokers_and_foreign_topics_are_limited() {
        cluster.start();
        registered();
        var two = new TopicConfig[] {topic("T", 1), topic("U", 1)};
        assertThat(register(client(), who("b", "10.0.0.2:1", 0), version(1), two)
                        .code())
                .isZero();
        var three = Stream.of("T", "U", "V").map(name -> topic(name, 1)).toArray(TopicConfig[]::new);
        assertThat(register(client(), who("c", "10.0.0.3:1", 0), version(1), three)
                        .remark())
                .contains("max-foreign-topics");
        assertThat(register(client(), who("c", "10.0.0.3:1", 0), version(1), two)
                        .code())
                .isZero();

        assertThat(register(client(), who("d", "10.0.0.4:1", 0), version(1)).remark())
                .contains("max-foreign-brokers");
    }

    @Test
    void topics_that_are_added_one_by_one_count_towards_the_limit() {
        cluster.start();
        registered();
        var route = new TopicRoute(List.of(), List.of(new QueueCounts(OLD, 4, 4, 6, 0)), Optional.empty());

        for (int number = 3; number <= 7; number++)
            client().ask(RequestCode.REGISTER_TOPIC_IN_NAMESRV, Fields.of("topic", "T" + number), route.encode());

        assertThat(queues("T6")).containsExactly("broker-old:4:6");
        assertThat(queues("T7")).isEmpty();
    }
}
