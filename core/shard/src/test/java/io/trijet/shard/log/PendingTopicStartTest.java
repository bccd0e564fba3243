// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.ShardFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// A leader has logged that a topic is kept from position 0 on, and that record is not safe yet. Whatever happens
/// next, the topic must start there before the log loses its messages.
final class PendingTopicStartTest {
    private final ShardFixture leader;
    private final ShardFixture follower;

    PendingTopicStartTest() throws IOException {
        var pair = ShardFixture.pair();
        leader = pair.leader();
        follower = pair.follower();
        leader.retainHours("audit", 720);
        leader.send("audit", 7);
        leader.network.isolate(leader.node.id());
        leader.send("logs", 1);
        assertThat(mayDeleteSegments(1)).isTrue();
    }

    private boolean mayDeleteSegments(long count) {
        var answers = new ArrayList<Boolean>();
        leader.on(() -> answers.add(leader.topics.logBegins(count * ShardFixture.SEGMENT_BYTES)));
        return answers.getFirst();
    }

    private void reconnect() {
        leader.network.healAll();
        leader.runSeconds(3);
    }

    private void assertNextDeletionKeepsTheTopic() {
        assertThat(mayDeleteSegments(2)).isTrue();
        reconnect();
        assertThat(leader.indexes.queues().topicStart("audit")).isZero();
    }

    private static void promote(ShardFixture replica) {
        replica.on(() -> replica.replication.promote(false, _ -> {}));
        assertThat(replica.world.runUntil(
                        replica.appender::isOpen, Duration.ofSeconds(30).toNanos()))
                .isTrue();
    }

    @Test
    void the_next_deletion_does_not_move_the_start() {
        assertNextDeletionKeepsTheTopic();
    }

    @Test
    void a_failed_leadership_transfer_does_not_move_the_start() {
        leader.appender.fence(true);
        leader.on(leader.topics::everySecond);
        assertThat(mayDeleteSegments(2)).isFalse();
        leader.appender.fence(false);

        assertNextDeletionKeepsTheTopic();
    }

    @Test
    void a_start_that_was_truncated_between_two_checks_is_logged_again() {
        promote(follower);
        reconnect();
        promote(leader);
        leader.runSeconds(1);
        assertThat(leader.indexes.queues().topicStarts()).isEmpty();

        assertNextDeletionKeepsTheTopic();
    }

    @Test
    void a_new_leader_decides_nothing_before_it_has_indexed_its_log() {
        leader.on(() -> {
            leader.appender.close();
            leader.appender.open(leader.replication.leadership().term());
        });
        assertThat(mayDeleteSegments(2)).isFalse();
        reconnect();

        assertNextDeletionKeepsTheTopic();
    }
}
