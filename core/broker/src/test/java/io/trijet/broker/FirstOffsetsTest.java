// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A new group reads the whole of a recreated topic, also after retention has passed the deletion of its predecessor.
final class FirstOffsetsTest {
    private final TestCluster cluster = new TestCluster(
            ReplicationMode.SINGLE,
            1,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 4 << 20, 85, 95)));
    private TestClient client;

    FirstOffsetsTest() {
        cluster.start();
        client = new TestClient(cluster, cluster.node(0));
        for (int i = 0; i < 3; i++) send("T", "old");
        assertThat(client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"))
                        .code())
                .isZero();
        fillSegments(3);
    }

    private void send(String topic, String body) {
        assertThat(client.await(client.sendMessage(topic, 0, body, MessageProperties.NONE))
                        .code())
                .isZero();
    }

    private void fillSegments(int count) {
        for (int i = 0; i < 10 * count; i++) send("filler", "x".repeat(100_000));
        cluster.pass(Duration.ofSeconds(25));
    }

    private Frame query() {
        return client.ask(
                RequestCode.QUERY_CONSUMER_OFFSET, AgingCluster.queue("new", 0).build());
    }

    @Test
    void a_new_group_starts_at_the_first_message_of_a_queue_that_still_has_it() {
        send("T", "first");
        fillSegments(2);
        cluster.node(0).kill();
        cluster.start();
        client = new TestClient(cluster, cluster.node(0));

        assertThat(cluster.node(0).shard().replication().start()).isPositive();
        assertThat(AgingCluster.offset(query())).isEqualTo(3);
    }

    @Test
    void a_new_group_starts_at_a_first_message_sent_after_retention_passed_the_topics_deletion() {
        for (int i = 0; i < 10 && cluster.node(0).shard().replication().start() == 0; i++) fillSegments(1);
        assertThat(cluster.node(0).shard().replication().start()).isPositive();
        send("T", "first");

        assertThat(AgingCluster.offset(query())).isEqualTo(3);
    }

    @Test
    void a_queue_that_has_lost_its_first_message_follows_the_policy() {
        send("T", "first");
        fillSegments(3);
        send("T", "second");
        fillSegments(2);

        assertThat(query().code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }
}
