// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Five nodes with three broker names and three copies get more names by themselves.
final class ShardGrowthTest {
    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT, 5, List.of("broker-a", "broker-b", "broker-c"), UnaryOperator.identity());

    private NodeList listed() {
        return cluster.node(4).broker().nodeList();
    }

    private NodeList startWithThreeCopies() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes)
            members.put(node.config.self(), node.config.own().broker());
        var placed = NodeList.formed(members)
                .after(members.keySet(), new TreeMap<>(), Set.of())
                .withReplicationFactor(3, 3);
        cluster.node(0).broker().proposeNodes(placed, _ -> {});
        return placed;
    }

    @Test
    @Tag("long")
    void a_deletion_on_a_broker_name_that_is_being_added_leaves_the_others_alone() {
        startWithThreeCopies();
        cluster.pass(Duration.ofSeconds(25));
        var node = cluster.node(0);
        var client = new TestClient(cluster, node);
        var topic = Fields.of("topic", "T", "readQueueNums", "1", "writeQueueNums", "1", "perm", "6");
        assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_TOPIC, topic).code())
                .isZero();
        cluster.until(() -> node.broker().config().shards().contains("broker-d"));
        assertThat(node.broker().config().added().open()).doesNotContain("broker-d");

        var fields = Fields.of("topic", "T", "groupName", "G", "bname", "broker-d");
        var ofTopic = client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, fields);
        var ofGroup = client.ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, fields);

        assertThat(client.ask(RequestCode.GET_TOPIC_CONFIG, topic).code())
                .as("the topic on broker-a")
                .isZero();
        assertThat(List.of(ofTopic.code(), ofGroup.code())).containsOnly(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    @Tag("long")
    void growth_balances_leaders_and_replicas_although_the_controller_dies() {
        var placed = startWithThreeCopies();
        cluster.pass(Duration.ofSeconds(25));
        assertThat(listed()).isEqualTo(placed);

        cluster.until(() -> !listed().added().isEmpty());
        cluster.node(0).cutPower();
        cluster.until(() -> !listed().shards(Stage.READABLE).isEmpty());
        cluster.node(0).start();
        cluster.pass(Duration.ofSeconds(90));

        assertThat(listed().shards(Stage.OPEN)).containsExactly("broker-d", "broker-e", "broker-f");
        assertThat(listed().added()).hasSize(3);
        for (var node : cluster.nodes) {
            assertThat(IntStream.range(0, 6)
                            .filter(shard -> node.shard(shard).replication().end() > 0))
                    .hasSize(4);
            assertThat(IntStream.range(0, 6).filter(node::leads))
                    .as("led by " + node.config.self())
                    .isNotEmpty();
        }
    }
}
