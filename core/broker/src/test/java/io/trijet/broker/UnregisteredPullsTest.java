// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;

/// Pulls of a push consumer whose subscription no heartbeat has registered.
final class UnregisteredPullsTest {
    private final TestCluster cluster = new TestCluster(ReplicationMode.SINGLE, 1);
    private final TestClient client;

    UnregisteredPullsTest() {
        cluster.start();
        client = new TestClient(cluster, cluster.node(0));
        client.sendMessage("T", "m");
    }

    private Frame pull(String release, String expressionType) {
        client.version = ClientVersion.number(release);
        var fields = Fields.builder().addAllExcept(ConsumerWorld.pull("g", "T", 0, 0), "expressionType");
        return client.ask(
                RequestCode.PULL_MESSAGE,
                fields.add("expressionType", expressionType).build());
    }

    @Test
    void an_earlier_java_client_gets_all_messages_and_applies_its_tags_itself() {
        assertThat(ConsumerWorld.bodies(pull("4.9.8", "TAG"))).containsExactly("m");
    }

    @Test
    void an_sql_filter_must_be_known() {
        assertThat(pull("4.9.8", "SQL92").code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void a_later_client_is_rejected_as_by_rocketmq() {
        assertThat(pull("5.3.2", "TAG").code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void a_group_that_forbids_broadcasting_serves_only_registered_consumers() {
        var group = TestClient.bytes("{\"groupName\":\"g\",\"consumeBroadcastEnable\":false}");
        client.ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group);

        assertThat(pull("4.9.8", "TAG").code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }
}
