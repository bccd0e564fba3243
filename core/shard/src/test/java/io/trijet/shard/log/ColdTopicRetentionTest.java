// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The retention of topics on a disk that forgets its cache several times a second. A cold read that blocks the lane
/// fails the test.
final class ColdTopicRetentionTest {
    private final ShardFixture shard = ShardFixture.single();

    ColdTopicRetentionTest() throws IOException {}

    private void startOnColdDisk() {
        shard.on(() -> shard.indexes.queues().flush());
        shard.runSeconds(1);
        var cache = shard.node.disk().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
        shard.world.observe(Duration.ofMillis(130).toNanos(), cache::evictAll);
        shard.startHousekeeping();
    }

    @Test
    void exactly_the_old_messages_expire() {
        shard.retainHours("short", 1);
        shard.send("short", 6);
        shard.age(Duration.ofMinutes(61));
        shard.send("short", 5);
        startOnColdDisk();
        shard.runSeconds(5);
        assertThat(shard.minOffset("short")).isEqualTo(6);
    }

    @Test
    void retention_advances_although_messages_expire_faster_than_they_are_read() {
        shard.retainHours("busy", 1);
        for (int i = 0; i < 1000; i++) {
            shard.append("busy", 1);
            shard.world.runFor(Duration.ofMillis(5).toNanos());
        }
        shard.skip(Duration.ofHours(1).minusMillis(4500));
        var cache = shard.node.disk().pageCache();
        cache.coldReadTakes(Duration.ofMillis(10).toNanos());
        cache.evictAll();

        shard.startHousekeeping();
        shard.runSeconds(3);

        assertThat(shard.minOffset("busy")).isBetween(300L, 710L);
    }

    @Test
    void a_topic_that_is_recreated_during_the_search_keeps_its_new_messages() {
        shard.retainHours("short", 1);
        shard.send("short", 40);
        shard.skip(Duration.ofMinutes(61));
        var cache = shard.node.disk().pageCache();
        cache.coldReadTakes(Duration.ofSeconds(10).toNanos());
        cache.evictAll();
        shard.startHousekeeping();
        shard.runSeconds(23);
        assertThat(shard.minOffset("short")).isZero();
        cache.coldReadTakes(1_000_000);
        shard.propose(new StateChange.TopicsDeleted(List.of("short")));
        shard.retainHours("short", 1);
        shard.send("short", 40);
        shard.runSeconds(30);
        assertThat(shard.indexes.queues().maxOffset(new QueueKey("short", 0)) - shard.minOffset("short"))
                .isEqualTo(40);
    }

    @Test
    void a_size_limit_leaves_as_much_as_on_a_cached_disk() {
        shard.send("small", 60);
        var cached = startForSizeLimit();
        startOnColdDisk();
        assertThat(startForSizeLimit()).hasSize(1).isEqualTo(cached);
    }

    private Map<String, Long> startForSizeLimit() {
        var sizes = new TopicSizes(shard.context, shard.appender::termScope, shard.indexes.queues(), _ -> 0);
        sizes.limit(Map.of("small", 5000L));
        shard.on(sizes::count);
        shard.runSeconds(1);
        var starts = new HashMap<String, Long>();
        sizes.forEachStart(starts::put);
        return starts;
    }

    @Test
    void the_log_waits_for_the_position_of_a_needed_retry() {
        var retries = Names.retryTopic("g");
        shard.retainHours("audit", 10);
        shard.send(retries, 1);
        shard.send("logs", 2 * ShardFixture.MESSAGES_PER_SEGMENT);
        startOnColdDisk();
        shard.on(() ->
                assertThat(shard.topics.logBegins(ShardFixture.SEGMENT_BYTES)).isFalse());
        shard.age(Duration.ofHours(3));
        assertThat(shard.log.startPosition()).isPositive();
        assertThat(shard.minOffset(retries)).isZero();
    }

    @Test
    void messages_are_kept_archived_and_dropped() {
        shard.retainHours("audit", 10);
        shard.send("audit", 13);
        startOnColdDisk();
        shard.age(Duration.ofHours(3));
        assertThat(shard.machine.state().archived()).isNotEmpty();
        assertThat(shard.minOffset("audit")).isZero();
        shard.age(Duration.ofHours(8));
        assertThat(shard.machine.state().archived()).isEmpty();
    }
}
