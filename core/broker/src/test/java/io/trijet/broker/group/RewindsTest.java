// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Rewinds of a lite pull consumer, whose old offset is soon among those that it has fetched again.
final class RewindsTest extends ResetWorld {
    private void rewindAndStall() {
        reset(0);
        follow(8, 0);
        pass(40, () -> {
            commit(consumer, 8);
            pull(consumer, 10);
        });
    }

    @Test
    void after_a_rewind_the_old_offset_counts_only_once_the_consumer_has_had_time_to_poll() {
        reset(0);
        follow(10, 0);
        commit(consumer, 10);
        commit(consumer, 10);
        assertThat(committed()).isZero();

        pass(30, () -> pull(consumer, 10));
        commit(consumer, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_stalled_consumer_that_has_fetched_past_its_old_offset_does_not_undo_a_rewind() {
        reset(0);
        follow(8, 0);
        pass(200, () -> {
            commit(consumer, 8);
            pull(consumer, 10);
        });
        assertThat(committed()).isZero();

        commit(consumer, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_stalled_consumer_does_not_undo_a_rewind_by_reconnecting() {
        rewindAndStall();
        var reconnected = world.connect();
        commit(reconnected, 8);
        assertThat(pull(reconnected, 10)).isEqualTo("moved to 0");
    }

    @Test
    void a_stalled_consumer_does_not_undo_a_rewind_after_a_minute_without_requests() {
        reset(0);
        follow(8, 0);
        Runnable stall = () -> {
            pull(consumer, 10);
            commit(consumer, 8);
        };
        pass(40, stall);
        pass(60, () -> {});
        pass(70, stall);
        assertThat(committed()).isZero();
    }

    @Test
    void a_stalled_consumer_that_is_cut_off_soon_after_a_rewind_does_not_undo_it() {
        reset(0);
        follow(8, 0);
        commit(consumer, 8);
        pass(60, () -> {});
        pass(70, () -> {
            pull(consumer, 10);
            commit(consumer, 8);
        });
        assertThat(committed()).isZero();
    }

    @Test
    void a_stalled_consumer_that_has_reconnected_commits_once_it_polls() {
        rewindAndStall();
        var reconnected = world.connect();
        commit(reconnected, 8);
        world.send("T", 0, "new");
        assertThat(pull(reconnected, 10)).isEqualTo("moved to 0");
        assertThat(pull(reconnected, 0)).isEqualTo("read to 11");
        pass(30, () -> {
            pull(reconnected, 11);
            commit(reconnected, 11);
        });
        assertThat(committed()).isEqualTo(11);
    }

    @Test
    void a_stalled_consumers_successor_may_commit_the_same_offset() {
        rewindAndStall();
        var next = world.connect();
        pull(next, query(next));
        commit(next, 8);
        assertThat(committed()).isEqualTo(8);
    }

    @Test
    void a_stalled_consumer_that_has_left_does_not_block_short_jobs_forever() {
        rewindAndStall();
        consumer.hangUp();
        for (int run = 0; run <= ResetGuard.MAX_READERS; run++) {
            var job = world.connect();
            pull(job, 0);
            commit(job, 8);
            job.hangUp();
            world.world.runFor(65 * SECOND);
        }
        assertThat(committed()).isEqualTo(8);
    }
}
