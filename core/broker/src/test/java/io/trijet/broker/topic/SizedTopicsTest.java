// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Topics whose messages may only take so much room (`reserve.size`), on nodes that keep 2 MiB of log.
final class SizedTopicsTest {
    private static final int NODES = 3;
    private static final int QUEUES = 2;
    /// Ten messages of it fit into a MiB.
    private static final String BODY = "b".repeat(100_000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.RAFT,
            NODES,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));

    private void write(String topic, int count) {
        for (int i = 0; i < count; i++) world.send(topic, i % QUEUES, BODY);
    }

    /// How many messages each queue of the topic has.
    private List<Long> counts(ConsumerWorld.Node node, String topic) {
        var answer = world.ask(node, world.connect(), RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", topic));
        return TopicStats.fromJson(Json.read(answer.body())).queues().values().stream()
                .map(range -> range.maxOffset() - range.minOffset())
                .toList();
    }

    private void assertHas(String topic, long... counts) {
        world.world.runFor(30 * SECOND);
        for (int number = 0; number < NODES; number++)
            assertThat(counts(world.node(number), topic))
                    .as("%s on node %d", topic, number)
                    .containsExactly(Arrays.stream(counts).boxed().toArray(Long[]::new));
    }

    @Test
    void a_tool_gets_an_estimate_of_the_room_that_a_topic_takes() {
        world.createTopic("logs", QUEUES);
        for (int i = 0; i < 200; i++) world.send("logs", i < 150 ? 0 : 1, "b".repeat(i < 150 ? 1_000 : 5_000));
        var fields = Fields.of("topic", "logs", TopicStats.ESTIMATED_BYTES_FIELD, "true");
        var answer = world.ask(world.leader(), world.connect(), RequestCode.GET_TOPIC_STATS_INFO, fields);

        assertThat(Long.valueOf(answer.fields().get(TopicStats.ESTIMATED_BYTES_FIELD)))
                .isBetween(400_000L, 480_000L);
    }

    @Test
    void a_size_limit_expires_the_oldest_messages_on_every_replica_across_a_failover() {
        world.createTopic("logs", QUEUES, "+reserve.size=1MiB");
        world.createTopic("plain", QUEUES);
        write("plain", 2);
        write("logs", 8);
        assertHas("logs", 4, 4);
        write("logs", 4);
        assertHas("logs", 5, 5);
        assertHas("plain", 1, 1);

        var before = world.leader();
        before.kill();
        world.world.runFor(10 * SECOND);
        write("logs", 4);
        before.start();
        assertHas("logs", 5, 5);
        assertHas("plain", 1, 1);
    }

    @Test
    void a_size_limit_also_applies_to_a_topic_that_is_kept_longer_than_the_log() {
        world.createTopic("audit", QUEUES, "+reserve.time=720,+reserve.size=100MiB");
        for (int hour = 0; hour < 3; hour++) {
            write("audit", 16);
            for (int number = 0; number < NODES; number++)
                world.node(number)
                        .machine()
                        .clock()
                        .jumpWall(Duration.ofMinutes(61).toMillis());
            world.world.runFor(120 * SECOND);
        }
        assertHas("audit", 24, 24);
        assertThat(keptBytes()).isGreaterThan(3_000_000);

        world.createTopic("audit", QUEUES, "+reserve.size=1MiB");
        assertHas("audit", 5, 5);
        world.world.runFor(120 * SECOND);
        assertThat(keptBytes()).isLessThan(1_100_000);

        world.createTopic("audit", QUEUES, "-reserve.size");
        write("audit", 6);
        assertHas("audit", 8, 8);
    }

    @Test
    void the_average_message_size_of_a_topic_is_measured_on_first_request() {
        world.createTopic("large", QUEUES);
        world.createTopic("mixed", 1);
        write("large", 3);
        for (int i = 0; i < 6; i++) world.send("mixed", 0, BODY.substring(0, i % 2 == 0 ? 1000 : 3000));
        world.world.runFor(30 * SECOND);
        assertThat(messageBytes()).isEmpty();
        world.settle();
        assertThat(messageBytes().get("large")).isBetween(100_000, 100_300);
        assertThat(messageBytes().get("mixed")).isBetween(1_800, 2_500);
    }

    private Map<String, Integer> messageBytes() {
        return world.leader().broker().view().shards().getFirst().messageBytes().get();
    }

    private long keptBytes() {
        return world.leader().machine().meter().gauge(StorageMetric.KEPT_BYTES);
    }

    @Test
    @Tag("long")
    void a_count_that_meets_a_damaged_kept_entry_resumes_after_the_repair_and_counts_nothing_twice() {
        world.createTopic("audit", QUEUES, "+reserve.time=720");
        write("audit", 34);
        assertHas("audit", 17, 17);
        // A file's entries precede its two tables, which name each queue once.
        var kept = world.leader().machine().disk().directory("group-0").directory("kept");
        var name = kept.names().getFirst();
        var content = new String(kept.bytes(name), StandardCharsets.ISO_8859_1);
        int tableAt = content.length();
        for (int line = 0; line < 2 * QUEUES; line++) tableAt = content.lastIndexOf("audit", tableAt - 1);
        kept.rot(name, tableAt - 40, 1);

        world.createTopic("audit", QUEUES, "+reserve.size=3MiB");
        assertHas("audit", 15, 16);
        assertThat(world.leader().machine().meter().count(StorageMetric.KEPT_FILES_REPAIRED))
                .isOne();
    }
}
