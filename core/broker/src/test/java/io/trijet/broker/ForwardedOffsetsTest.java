// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A follower forwards the offsets that it received without a leader, and the leader does not take them at once.
final class ForwardedOffsetsTest {
    private final TestCluster cluster = new TestCluster(ReplicationMode.SYNC, 3);
    private boolean losesForwarded;

    @BeforeEach
    void the_leader_is_down() {
        cluster.node(1).surroundings =
                LosingNetwork.where((_, channel) -> losesForwarded && channel.contains("forward"));
        cluster.start();
        for (var topic : List.of("deleted", "T"))
            assertThat(client(0).sendMessage(topic, "m").code()).isZero();
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(2));
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    private static Fields offset(String group, String topic) {
        return Fields.of(
                "consumerGroup",
                group,
                "topic",
                topic,
                "queueId",
                "0",
                "commitOffset",
                "1",
                "setZeroIfNotFound",
                "false");
    }

    private void commitAtFollower(String group, String topic) {
        assertThat(client(1)
                        .ask(RequestCode.UPDATE_CONSUMER_OFFSET, offset(group, topic))
                        .code())
                .isZero();
    }

    private Frame offsetAtLeader() {
        return client(0).ask(RequestCode.QUERY_CONSUMER_OFFSET, offset("g", "T"));
    }

    private void startLeaderWhileRequestsAreLost() {
        losesForwarded = true;
        cluster.node(0).start();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(offsetAtLeader().code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    private void assertOffsetArrives() {
        losesForwarded = false;
        cluster.pass(Duration.ofSeconds(10));
        assertThat(TestClient.field(offsetAtLeader(), "offset")).isEqualTo("1");
    }

    @Test
    void an_offset_whose_request_is_lost_is_forwarded_again() {
        commitAtFollower("g", "T");

        startLeaderWhileRequestsAreLost();

        assertOffsetArrives();
    }

    @Test
    void many_offsets_of_a_deleted_topic_do_not_hold_up_the_others() {
        for (int i = 0; i < 40; i++) commitAtFollower("g" + i, "deleted");
        commitAtFollower("g", "T");
        startLeaderWhileRequestsAreLost();

        assertThat(client(0)
                        .ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "deleted"))
                        .code())
                .isZero();

        assertOffsetArrives();
    }
}
