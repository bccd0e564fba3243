// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.trijet.cluster.config.AutoCreation;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subscription groups that are not the same on all broker names. Only operators make them here.
class GroupsPerBrokerTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT, 3, BROKERS, settings -> settings.with(new AutoCreation(true, false, 8)));

    @BeforeEach
    void start() {
        cluster.start();
        for (var broker : BROKERS) {
            update(broker, true);
            var send = TestClient.sendFields("T", 0, MessageProperties.NONE);
            assertThat(ask(broker, RequestCode.SEND_MESSAGE_V2, send, TestClient.bytes("body"))
                            .code())
                    .isZero();
            assertThat(ask(
                                    broker,
                                    RequestCode.UPDATE_CONSUMER_OFFSET,
                                    Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1"))
                            .code())
                    .isZero();
        }
    }

    /// At the address of this broker name.
    private Frame ask(String broker, int code, Fields fields, MemorySegment body) {
        var answer = new TestClient(cluster, cluster.node(1), BROKERS.indexOf(broker)).ask(code, fields, body);
        cluster.pass(Duration.ofSeconds(1));
        return answer;
    }

    private Frame ask(String broker, int code, Fields fields) {
        return ask(broker, code, fields, Response.NO_BODY);
    }

    private void update(String broker, boolean consumes) {
        var json = "{\"groupName\":\"g\",\"consumeEnable\":" + consumes + "}";
        assertThat(ask(broker, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, TestClient.bytes(json))
                        .code())
                .isZero();
    }

    private void delete(String broker, boolean cleanOffset) {
        assertThat(ask(
                                broker,
                                RequestCode.DELETE_SUBSCRIPTIONGROUP,
                                Fields.of("groupName", "g", "cleanOffset", Boolean.toString(cleanOffset)))
                        .code())
                .isZero();
    }

    private int pull(String broker) {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 32)
                .add("sysFlag", 4)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0);
        return ask(broker, RequestCode.PULL_MESSAGE, fields.build()).code();
    }

    private int committed(String broker) {
        return ask(
                        broker,
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "setZeroIfNotFound", "false"))
                .code();
    }

    private List<GroupConfig> listedOn(String broker) {
        var answer = ask(broker, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Fields.NONE);
        return GroupConfigs.fromJson(Json.read(answer.body())).groups();
    }

    @Test
    void pausing_a_group_applies_only_to_the_addressed_broker() {
        update("broker-b", false);

        assertThat(BROKERS.stream().map(this::pull))
                .containsExactly(ResponseCode.SUCCESS, ResponseCode.NO_PERMISSION, ResponseCode.SUCCESS);
        assertThat(listedOn("broker-b")).extracting(GroupConfig::consumeEnabled).containsExactly(false);
        assertThat(listedOn("broker-c")).extracting(GroupConfig::consumeEnabled).containsExactly(true);
    }

    @Test
    void a_pause_from_an_outdated_view_changes_no_other_setting() {
        var json = TestClient.bytes("{\"groupName\":\"g\",\"retryMaxTimes\":3}");
        assertThat(ask("broker-b", RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, json)
                        .code())
                .isZero();

        assertThat(pause("broker-b")).isZero();

        assertThat(listedOn("broker-b"))
                .extracting(GroupConfig::consumeEnabled, GroupConfig::maxRetries)
                .containsExactly(tuple(false, 3));
        assertThat(listedOn("broker-c")).extracting(GroupConfig::consumeEnabled).containsExactly(true);
    }

    @Test
    void a_pause_does_not_bring_a_deleted_group_back() {
        for (var broker : BROKERS) delete(broker, true);

        assertThat(pause("broker-b")).isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);

        assertThat(listedOn("broker-b")).isEmpty();
    }

    private int pause(String broker) {
        var only = Fields.of(CatalogRequest.CreateGroup.ONLY_CONSUME_ENABLE, "true");
        var json = TestClient.bytes("{\"groupName\":\"g\",\"consumeEnable\":false}");
        return ask(broker, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, only, json)
                .code();
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-a", "broker-c"})
    void a_group_that_is_deleted_on_one_broker_stays_on_the_others_with_its_offsets(String broker) {
        delete(broker, true);

        assertThat(listedOn(broker)).isEmpty();
        assertThat(ask(broker, RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, Fields.of("group", "g"))
                        .code())
                .isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        assertThat(pull(broker)).isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        for (var other : BROKERS) {
            if (other.equals(broker)) continue;
            assertThat(pull(other)).as(other).isZero();
            assertThat(committed(other)).as(other).isZero();
        }
        update(broker, true);
        assertThat(committed(broker)).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-a", "broker-c"})
    void a_group_deleted_without_clean_offset_keeps_its_offsets(String broker) {
        delete(broker, false);
        update(broker, true);

        assertThat(committed(broker)).isZero();
    }

    @Test
    void deleting_a_group_on_each_broker_in_turn_removes_it_everywhere() {
        for (var broker : BROKERS) delete(broker, true);

        assertThat(cluster.node(0).shard().subscriptionGroups()).isEmpty();
    }

    @Test
    void deleting_the_last_config_or_none_spares_the_offsets_on_the_first_broker_name() {
        delete("broker-a", false);
        delete("broker-c", false);
        delete("broker-b", true);
        assertThat(listedOn("broker-b")).isEmpty();
        delete("broker-c", true);
        for (var broker : BROKERS) update(broker, true);
        assertThat(BROKERS.stream().map(this::committed))
                .containsExactly(ResponseCode.SUCCESS, ResponseCode.QUERY_NOT_FOUND, ResponseCode.QUERY_NOT_FOUND);
    }

    /// `trijet apply` relies on this when it finds nothing to change.
    @Test
    void an_empty_list_of_topics_is_confirmed_only_if_earlier_changes_are_committed() {
        var none = TestClient.bytes("{\"topicConfigList\":[]}");
        var client = new TestClient(cluster, cluster.node(0), 0);
        assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, Fields.NONE, none)
                        .code())
                .isZero();
        cluster.node(1).cutPower();
        cluster.node(2).cutPower();
        client.send(RequestCode.DELETE_SUBSCRIPTIONGROUP, Fields.of("groupName", "g"));
        int asked = client.send(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, Fields.NONE, none, 0);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(client.isAnswered(asked) && client.answer(asked).code() == ResponseCode.SUCCESS)
                .isFalse();
    }
}
