// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AutoCreation;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The deletion of a group that has a config only on `broker-b`, and may consume on `broker-a` without one.
final class LastGroupConfigTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b");

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT, 3, BROKERS, settings -> settings.with(new AutoCreation(true, true, 8)));

    @BeforeEach
    void start() {
        cluster.start();
        ask("broker-a", RequestCode.SEND_MESSAGE_V2, TestClient.sendFields("T", 0, MessageProperties.NONE), "payload");
        var json = "{\"groupName\":\"g\",\"retryMaxTimes\":30}";
        ask("broker-b", RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, json);
    }

    @Test
    void unacknowledged_pops_of_the_first_broker_name_are_redelivered() {
        assertThat(pop()).contains("payload");
        assertThat(listedOn("broker-a")).isEmpty();
        delete("broker-b");
        delete("broker-b");
        cluster.pass(Duration.ofSeconds(20));
        assertThat(pop()).contains("payload");
        assertThat(listedOn("broker-a")).extracting(GroupConfig::maxRetries).containsExactly(30);
        assertThat(listedOn("broker-b")).isEmpty();

        delete("broker-a");
        assertThat(cluster.node(0).shard().subscriptionGroups()).isEmpty();
    }

    @Test
    void deleting_the_last_config_of_a_group_without_pops_removes_the_group() {
        delete("broker-b");
        assertThat(cluster.node(0).shard().subscriptionGroups()).isEmpty();
    }

    @Test
    void a_deletion_on_each_broker_name_in_turn_removes_it_despite_its_pops() {
        assertThat(pop()).contains("payload");
        BROKERS.forEach(this::delete);
        assertThat(cluster.node(0).shard().subscriptionGroups()).isEmpty();
    }

    private String pop() {
        var fields = Fields.builder()
                .addAll(Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "maxMsgNums", "1"))
                .add("invisibleTime", 15_000)
                .add("initMode", 0);
        return TestClient.text(
                ask("broker-a", RequestCode.POP_MESSAGE, fields.build(), "").body());
    }

    private void delete(String broker) {
        ask(broker, RequestCode.DELETE_SUBSCRIPTIONGROUP, Fields.of("groupName", "g", "cleanOffset", "true"), "");
    }

    private List<GroupConfig> listedOn(String broker) {
        var answer = ask(broker, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Fields.NONE, "");
        return GroupConfigs.fromJson(Json.read(answer.body())).groups();
    }

    private Frame ask(String broker, int code, Fields fields, String body) {
        var client = new TestClient(cluster, cluster.node(1), BROKERS.indexOf(broker));
        var answer = client.ask(code, fields, TestClient.bytes(body));
        assertThat(answer.code()).as(answer.remark()).isZero();
        cluster.pass(Duration.ofSeconds(1));
        return answer;
    }
}
