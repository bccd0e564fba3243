// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Topics that have a start of their own, and are no longer kept beyond the log, on a node that keeps 2 MiB of it.
final class RemovedRetentionTest {
    private static final String BODY = "b".repeat(300_000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.SINGLE,
            1,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));

    private void write(String topic, int count) {
        for (int i = 0; i < count; i++) world.send(topic, 0, BODY);
        world.world.runFor(30 * ConsumerWorld.SECOND);
    }

    private long minOffset(String topic) {
        return ConsumerWorld.number(
                world.ask(
                        world.leader(),
                        world.connect(),
                        RequestCode.GET_MIN_OFFSET,
                        Fields.of("topic", topic, "queueId", "0")),
                "offset");
    }

    @Test
    @Tag("long")
    void kept_messages_outlast_the_removal_of_their_retention_by_ten_minutes() {
        world.createTopic("audit", 1, "+reserve.time=720");
        write("audit", 1);
        write("logs", 10);
        assertThat(minOffset("logs")).isPositive();

        world.createTopic("audit", 1, "-reserve.time");
        write("logs", 4);
        assertThat(minOffset("audit")).isZero();

        world.world.runFor(600 * ConsumerWorld.SECOND);
        write("logs", 4);
        assertThat(minOffset("audit")).isOne();
    }

    @Test
    void a_size_limit_alone_keeps_nothing_beyond_the_log() {
        world.createTopic("sized", 1, "+reserve.size=1MiB");
        write("sized", 4);
        assertThat(minOffset("sized")).isOne();

        write("logs", 10);
        assertThat(minOffset("sized")).isEqualTo(4);
        assertThat(world.leader().machine().meter().gauge(StorageMetric.KEPT_BYTES))
                .isZero();
    }
}
