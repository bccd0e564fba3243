// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.setting.TopicSettings;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.TopicStarts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which messages `TopicRetention` lets expire, beside a log that is kept for two hours.
final class TopicExpiryTest {
    private final ShardFixture shard;

    TopicExpiryTest() throws IOException {
        shard = ShardFixture.single();
        shard.startHousekeeping();
    }

    /// Lets retention delete every segment that was written so far.
    private void replaceLog() {
        long end = shard.log.end();
        shard.send("logs", ShardFixture.MESSAGES_PER_SEGMENT + 1);
        shard.age(Duration.ofHours(3));
        assertThat(shard.log.startPosition()).isGreaterThanOrEqualTo(end);
    }

    private long keptBytes() {
        return shard.housekeeping.disk().storedBytes() - (shard.log.end() - shard.log.startPosition());
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 1", "3, 8", "6, 5", "7, 0"})
    void exactly_the_old_messages_expire(int oldCount, int freshCount) {
        shard.retainHours("short", 1);
        shard.send("short", oldCount);
        shard.age(Duration.ofMinutes(59));
        shard.send("short", freshCount);
        assertThat(shard.minOffset("short")).isZero();

        shard.age(Duration.ofMinutes(2));
        assertThat(shard.minOffset("short")).isEqualTo(oldCount);
    }

    @Test
    void nothing_expires_by_a_catalog_that_may_be_stale() {
        shard.retainHours("short", 1);
        shard.send("short", 2);
        shard.knowsSettings = false;
        shard.age(Duration.ofMinutes(61));
        assertThat(shard.minOffset("short")).isZero();

        shard.knowsSettings = true;
        shard.runSeconds(2);
        assertThat(shard.minOffset("short")).isEqualTo(2);
    }

    @Test
    void a_retention_that_was_removed_expires_nothing() {
        shard.retainHours("short", 1);
        shard.send("short", 2);
        shard.putTopic("short", Map.of());
        shard.age(Duration.ofMinutes(61));

        assertThat(shard.minOffset("short")).isZero();
    }

    @Test
    void a_longer_retention_outlasts_the_log_and_expired_messages_do_not_return() {
        shard.retainHours("audit", 1);
        shard.send("audit", 1);
        shard.age(Duration.ofMinutes(61));
        shard.retainHours("audit", 7);
        shard.send("audit", 2);
        replaceLog();
        replaceLog();
        assertThat(shard.minOffset("audit")).isOne();

        shard.age(Duration.ofHours(1));
        assertThat(shard.minOffset("audit")).isEqualTo(3);
    }

    @Test
    void the_last_kept_file_of_an_idle_topic_is_deleted_once_it_has_expired() {
        shard.retainHours("audit", 7);
        shard.send("audit", 1);
        replaceLog();
        assertThat(keptBytes()).isPositive();

        shard.age(Duration.ofHours(5));
        assertThat(keptBytes()).isZero();
    }

    @Test
    void kept_messages_stay_for_their_time_when_it_is_no_longer_above_that_of_the_log() {
        shard.retainHours("audit", 720);
        shard.send("audit", 7);
        shard.on(() ->
                assertThat(shard.topics.logBegins(ShardFixture.SEGMENT_BYTES)).isTrue());
        shard.retainHours("audit", 1);
        shard.on(() -> assertThat(shard.topics.logBegins(2 * ShardFixture.SEGMENT_BYTES))
                .isTrue());
        shard.runSeconds(1);

        assertThat(shard.indexes.queues().topicStart("audit")).isZero();
    }

    @Test
    void the_grace_period_of_a_deleted_topic_is_forgotten_with_its_start() {
        var queues = shard.indexes.queues();
        shard.retainHours("audit", 720);
        replaceLog();
        shard.propose(new StateChange.TopicsDeleted(List.of("audit")));
        replaceLog();
        replaceLog();
        shard.on(() -> assertThat(queues.topicStarts()).isEmpty());

        shard.on(() -> queues.starts().topicBegins("audit", queues.logStart(), queues.position()));
        replaceLog();
        shard.on(() -> assertThat(queues.topicStarts()).containsKey("audit"));
    }

    /// The deletion is forgotten after two log starts. Only the start then hides the old messages after a restart.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_recreated_topic_starts_at_its_deletion(boolean isLogDeletedFirst) {
        var queues = shard.indexes.queues();
        shard.retainHours("audit", 720);
        shard.send("audit", 7);
        long deletion = queues.position();

        shard.on(() -> {
            queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, deletion);
            queues.starts().topicDeleted("audit", deletion);
            if (isLogDeletedFirst)
                assertThat(shard.topics.logBegins(ShardFixture.SEGMENT_BYTES)).isTrue();
        });
        shard.runSeconds(3);

        assertThat(queues.topicStart("audit")).isEqualTo(deletion);
    }

    @Test
    void kept_messages_are_not_deleted_at_once_when_only_a_size_limit_remains() {
        shard.retainHours("audit", 720);
        shard.send("audit", 2);
        replaceLog();
        shard.putTopic("audit", Map.of(TopicSettings.RETENTION_SIZE.storedName(), "1GiB"));
        replaceLog();
        assertThat(shard.minOffset("audit")).isZero();

        replaceLog();
        assertThat(shard.minOffset("audit")).isEqualTo(2);
    }
}
