// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InheritedRetentionTest {
    private static final String RETRIES = Names.retryTopic("g");
    private final ShardFixture shard;

    InheritedRetentionTest() throws IOException {
        shard = ShardFixture.single();
    }

    private void outliveLog() {
        shard.send(RETRIES, 1);
        shard.send(Names.TRANSACTION_CHECK_TOPIC, 1);
        shard.send("logs", 2 * ShardFixture.MESSAGES_PER_SEGMENT);
        shard.startHousekeeping();
        shard.age(Duration.ofHours(3));
    }

    @Test
    void nothing_is_kept_if_no_topic_outlives_the_log() {
        shard.retainHours("short", 1);
        outliveLog();
        assertThat(shard.minOffset(RETRIES)).isOne();
        assertThat(shard.minOffset(Names.TRANSACTION_CHECK_TOPIC)).isOne();
    }

    @Test
    void an_abandoned_retry_topic_loses_its_start_once_its_messages_have_expired() {
        assertStartEndsAfter(() -> shard.age(Duration.ofHours(8)));
    }

    @Test
    void a_deleted_retry_topic_loses_its_start() {
        assertStartEndsAfter(() -> shard.propose(new StateChange.TopicsDeleted(List.of(RETRIES))));
    }

    private void assertStartEndsAfter(Runnable event) {
        shard.retainHours("audit", 10);
        outliveLog();
        shard.on(() -> assertThat(shard.indexes.queues().topicStarts()).containsKey(RETRIES));
        event.run();
        shard.send("logs", 2 * ShardFixture.MESSAGES_PER_SEGMENT);
        shard.age(Duration.ofHours(3));
        shard.on(() -> assertThat(shard.indexes.queues().topicStarts()).doesNotContainKey(RETRIES));
    }

    @Test
    void a_new_leader_with_an_older_checkpoint_keeps_the_retries_below_the_logged_start() throws IOException {
        var pair = ShardFixture.pair();
        var leader = pair.leader();
        var successor = pair.follower();
        leader.retainHours("audit", 10);
        leader.send(RETRIES, ShardFixture.MESSAGES_PER_SEGMENT + 1);
        freezeCheckpoints(successor);
        leader.send("logs", ShardFixture.MESSAGES_PER_SEGMENT);
        leader.startHousekeeping();
        leader.age(Duration.ofHours(3));
        var owed = new StateChange.GroupOffset("g", new QueueKey(RETRIES, 0), ShardFixture.MESSAGES_PER_SEGMENT);
        leader.propose(new StateChange.OffsetsCommitted(List.of(owed)));
        leader.runSeconds(1);

        successor.on(() -> successor.replication.promote(false, _ -> {}));
        successor.runSeconds(5);
        assertThat(successor.appender.isOpen()).isTrue();
        successor.startHousekeeping();
        successor.runSeconds(5);
        successor.checkpointer.reset();
        successor.runSeconds(8);

        for (var replica : List.of(leader, successor)) {
            assertThat(replica.log.startPosition()).isEqualTo(2 * ShardFixture.SEGMENT_BYTES);
            assertThat(replica.minOffset(RETRIES)).isLessThanOrEqualTo(owed.queueOffset());
        }
    }

    @Test
    void a_truncated_log_start_does_not_hide_the_messages_that_follow() {
        shard.on(() -> {
            var queues = shard.indexes.queues();
            long end = queues.position();
            queues.starts().logBegins(ShardFixture.SEGMENT_BYTES, 2 * ShardFixture.SEGMENT_BYTES);
            queues.fedTo(3 * ShardFixture.SEGMENT_BYTES);
            queues.truncateAfter(end);
        });
        shard.retainHours("audit", 10);
        shard.send("audit", 1);
        outliveLog();
        assertThat(shard.minOffset("audit")).isZero();
        assertThat(shard.minOffset(RETRIES)).isZero();
    }

    /// The log is kept from the older of two checkpoints on.
    private static void freezeCheckpoints(ShardFixture replica) {
        for (int i = 0; i < 2; i++) {
            replica.on(replica.checkpointer::tick);
            replica.runSeconds(1);
        }
        replica.checkpointer.pause();
    }

    @Test
    void a_derived_topic_inherits_the_longest_retention_unless_it_has_its_own() {
        shard.retainHours("audit", 10);
        shard.retainHours(RETRIES, 1);
        outliveLog();
        assertThat(shard.minOffset(RETRIES)).isOne();
        assertThat(shard.minOffset(Names.TRANSACTION_CHECK_TOPIC)).isZero();
        shard.age(Duration.ofHours(8));
        assertThat(shard.minOffset(Names.TRANSACTION_CHECK_TOPIC)).isOne();
    }
}
