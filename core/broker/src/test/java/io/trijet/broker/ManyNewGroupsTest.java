// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.AgingCluster.A;
import static io.trijet.broker.AgingCluster.B;
import static io.trijet.broker.AgingCluster.NEW;
import static io.trijet.broker.AgingCluster.offset;
import static io.trijet.broker.AgingCluster.queue;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.view.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Storing where groups start costs a few small records for each, and nothing afterwards.
final class ManyNewGroupsTest {
    private static final int GROUP_COUNT = 1_000;
    /// The end of each of two queues after one `overflow`.
    private static final long END = 20;

    private static final List<String> BROKER_NAMES = List.of(A, B, NEW);

    private final AgingCluster aging = new AgingCluster(FeatureLevel.STARTS, UnaryOperator.identity());

    private long sum(ToLongFunction<NodeView.ShardView> figure) {
        return aging.cluster.node(0).view().shards().stream().mapToLong(figure).sum();
    }

    private long logBytes() {
        return sum(shard -> shard.replication().end());
    }

    private long stateBytes() {
        return sum(shard -> shard.state().bytes());
    }

    /// Asks each broker name where to start, as a client with the default policy does.
    private void start(TestClient client, String group) {
        aging.subscribe(client, group);
        for (var broker : BROKER_NAMES) {
            var query = queue(group, 0).add("bname", broker).build();
            var response = client.ask(RequestCode.QUERY_CONSUMER_OFFSET, query);
            if (response.code() == ResponseCode.QUERY_NOT_FOUND)
                response = client.ask(RequestCode.GET_MAX_OFFSET, query);
            assertThat(offset(response)).isEqualTo(END);
        }
    }

    @Test
    @Tag("long")
    void a_thousand_new_groups_on_a_shortened_topic_add_little_to_the_logs_and_the_state() {
        aging.addBrokerName();
        aging.setQueues(NEW, 2);
        for (var broker : BROKER_NAMES) aging.overflow(broker, 0, 1);
        var client = new TestClient(aging.cluster, aging.cluster.node(0));
        // This creates the groups, so that only their starts are measured.
        for (int i = 0; i < GROUP_COUNT; i++) aging.subscribe(client, "group-" + i);
        long logBefore = logBytes();
        long stateBefore = stateBytes();

        for (int i = 0; i < GROUP_COUNT; i++) start(client, "group-" + i);
        aging.cluster.pass(Duration.ofSeconds(10));

        assertThat(sum(shard -> shard.state().offsetsOf("group-999").size())).isEqualTo(6);
        assertThat(logBytes() - logBefore).isLessThan(GROUP_COUNT * 1_000L);
        assertThat(stateBytes() - stateBefore).isLessThan(GROUP_COUNT * 2_000L);

        long logSettled = logBytes();
        aging.cluster.pass(Duration.ofSeconds(30));
        assertThat(logBytes() - logSettled)
                .as("bytes logged while the groups are idle")
                .isLessThan(GROUP_COUNT);
    }
}
