// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// A cluster in which some member has one client address for all groups: it is being upgraded, or configured
/// so.
class SharedAddressTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");

    private static TestCluster started(IntPredicate hasOwnAddresses) {
        var cluster = new TestCluster(ReplicationMode.RAFT, 3, NAMES, UnaryOperator.identity(), hasOwnAddresses);
        cluster.start();
        cluster.pass(Duration.ofSeconds(10));
        return cluster;
    }

    private static long shardOf(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
        return MessageId.parse(TestClient.field(answer, "msgId")).physicalOffset() >>> 48;
    }

    /// The member with number 1 is the old one.
    @Test
    void a_member_with_one_address_advertises_it_for_every_broker_name() {
        var cluster = started(node -> node != 1);

        for (int node = 0; node < 3; node++) {
            var info =
                    new TestClient(cluster, cluster.node(node)).ask(RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE);
            var brokers = ClusterInfo.fromJson(Json.read(info.body())).brokers();
            assertThat(brokers.get(1).addresses())
                    .hasToString("{0=10.0.0.2:10911, 1=10.0.0.1:11011, 3=10.0.0.3:11011}");
            assertThat(brokers.get(2).addresses())
                    .hasToString("{0=10.0.0.3:11111, 1=10.0.0.1:11111, 2=10.0.0.2:10911}");
        }
    }

    @Test
    void a_request_without_a_broker_name_at_a_shared_address_goes_to_the_shard_that_the_node_leads() {
        var cluster = started(_ -> false);
        for (int node = 0; node < 3; node++) {
            var client = new TestClient(cluster, cluster.node(node));

            assertThat(shardOf(client.sendMessage("T", "m"))).isEqualTo(node);
            cluster.pass(Duration.ofSeconds(1));

            var stats = client.ask(RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", "T"));
            assertThat(TopicStats.fromJson(Json.read(stats.body())).queues().sequencedKeySet())
                    .extracting(queue -> queue.brokerName())
                    .containsOnly(NAMES.get(node));
        }
    }

    @Test
    void a_request_with_a_broker_name_at_a_shared_address_goes_to_that_shard() {
        var cluster = started(_ -> false);
        var client = new TestClient(cluster, cluster.node(0));
        for (int shard = 0; shard < 3; shard++) {
            var fields = Fields.builder()
                    .addAll(TestClient.sendFields("T", 0, MessageProperties.NONE))
                    .add("n", NAMES.get(shard))
                    .build();
            assertThat(shardOf(client.ask(RequestCode.SEND_MESSAGE_V2, fields, TestClient.bytes("m"))))
                    .isEqualTo(shard);
        }
    }

    /// A tool that means one broker cannot be told from one that means all.
    @Test
    void a_topic_that_is_deleted_at_a_shared_address_is_deleted_everywhere() {
        var cluster = started(_ -> false);
        var client = new TestClient(cluster, cluster.node(1));
        client.sendMessage("T", "m");

        assertThat(client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"))
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.node(2).view().topics())
                .extracting(topic -> topic.name())
                .doesNotContain("T");
    }
}
