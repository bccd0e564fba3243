// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Progress of a group as its leader tells it while nothing becomes safe: the replicas do not reach the leader.
final class ProgressTest {
    private static final Fields PROGRESS =
            Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1");
    private static final int MAX_WAITING = 8;
    private static final Duration PAUSE = Duration.ofMillis(400);

    private TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);

    private TestClient client(UnaryOperator<NodeConfig.Settings> change) {
        cluster = new TestCluster(ReplicationMode.RAFT, 3, change);
        cluster.start();
        var client = new TestClient(cluster, cluster.node(0));
        client.sendMessage("T", "first");
        var group = TestClient.bytes("{\"groupName\":\"g\"}");
        assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group)
                        .code())
                .isZero();
        // A queue's first commit would wait for the followers.
        var first = Fields.builder().addAllExcept(PROGRESS, "commitOffset").add("commitOffset", 0);
        client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, first.build());
        cluster.pass(Duration.ofSeconds(1));
        cluster.network.cutOneWay(new NodeId("n1"), new NodeId("n0"));
        cluster.network.cutOneWay(new NodeId("n2"), new NodeId("n0"));
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.QUERY_CONSUMER_OFFSET, RequestCode.GET_CONSUME_STATS})
    void an_offset_query_waits_until_the_committed_offset_is_replicated(int request) {
        var client = client(UnaryOperator.identity());
        assertThat(client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, PROGRESS).code())
                .isZero();
        int asked = client.send(request, PROGRESS);
        cluster.pass(PAUSE);
        assertThat(client.isAnswered(asked)).isFalse();

        cluster.network.healAll();

        assertThat(client.await(asked).code()).isZero();
    }

    @Test
    void an_offset_query_is_busy_at_the_limit_of_unacknowledged_appends() {
        var limits = BrokerLimits.defaults().with(Limit.MAX_UNACKNOWLEDGED_COUNT, MAX_WAITING);
        var client = client(settings -> settings.with(limits));
        int last = 0;
        for (int i = 0; i < MAX_WAITING; i++) last = client.sendMessage("T", 0, "waits", MessageProperties.NONE);

        var rejected = client.ask(RequestCode.QUERY_CONSUMER_OFFSET, PROGRESS);

        assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        cluster.network.healAll();
        assertThat(client.await(last).code()).isZero();
        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, PROGRESS).code())
                .isNotEqualTo(ResponseCode.SYSTEM_BUSY);
    }
}
