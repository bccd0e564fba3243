// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Elections on machines that are short of processor time, in virtual time.
final class ElectionTimeoutsTest {
    /// Every member stands still for up to 2 s at a time, half of the time for more than the shortest election
    /// timeout.
    private static StarvedShard starved(long seed) {
        var shard = new StarvedShard(seed);
        shard.run(5);
        shard.starve(2_000);
        shard.run(60);
        return shard;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void a_starved_shard_keeps_its_leader_after_the_first_minute(long seed) {
        assertThat(starved(seed).run(600)).as("elections in ten minutes").isLessThanOrEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void a_crashed_leader_is_replaced_at_once_even_if_election_timeouts_have_grown(long seed) {
        var shard = starved(seed);
        shard.starve(0);
        shard.run(5);
        assertThat(shard.replaceLeader(true)).isLessThan(500);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void a_silent_leader_is_replaced_within_12_s_under_load_and_at_normal_speed_after_it(long seed) {
        var shard = starved(seed);
        shard.starve(0);
        shard.run(5);
        assertThat(shard.replaceLeader(false)).isBetween(1_200L, 12_000L);

        var calm = starved(seed);
        calm.starve(0);
        calm.run(100);
        assertThat(calm.replaceLeader(false)).isLessThan(1_500);
    }

    @Test
    void each_further_term_without_a_leader_doubles_all_waits_until_leaders_last_again() {
        var calm = ConsensusConfig.defaults();
        var timeouts = new ElectionTimeouts(calm);
        timeouts.onLeaderlessTerm(0);
        timeouts.onLeaderlessTerm(0);
        assertThat(timeouts.election()).as("after one split vote").isEqualTo(calm.election());
        assertThat(timeouts.retry()).isEqualTo(calm.retry());

        timeouts.onLeaderlessTerm(0);
        assertThat(timeouts.election().minNanos()).isEqualTo(2 * calm.minElectionNanos());
        assertThat(timeouts.retry().maxNanos()).isEqualTo(2 * calm.retry().maxNanos());
        for (int i = 0; i < 100; i++) timeouts.onLeaderlessTerm(0);
        assertThat(timeouts.election().maxNanos()).as("the longest wait").isLessThanOrEqualTo(TimeoutScale.MAX_NANOS);

        timeouts.onLeaderKnown(0);
        for (long nanos = 0; nanos <= 4 * TimeoutScale.STABLE_NANOS; nanos += 100_000_000L)
            timeouts.onLeaderContact(nanos);
        assertThat(timeouts.election()).isEqualTo(calm.election());
        timeouts.onLeaderlessTerm(0);
        assertThat(timeouts.election()).as("one split vote later").isEqualTo(calm.election());
    }
}
