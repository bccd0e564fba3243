// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LeaderRuleTest {
    private ClusterSnapshot snapshot = ClusterSnapshot.nothing(0);

    private Optional<String> leader(Looks looks, long atMillis) {
        snapshot = snapshot.next(looks.at(atMillis));
        return ShardRule.leader(snapshot, Looks.BROKER_NAME).map(ClusterSnapshot.Node::name);
    }

    @Test
    void the_responding_node_that_leads_in_the_highest_term_is_shown_as_leader() {
        assertThat(leader(Looks.healthy(), 1_000)).contains("n0");
    }

    @Test
    void a_silent_leader_is_shown_as_leader_for_one_more_second() {
        var looks = Looks.healthy();
        leader(looks, 1_000);
        looks.silent("n0");
        assertThat(leader(looks, 1_000 + ClusterSnapshot.SILENT_AFTER_MILLIS)).contains("n0");
        assertThat(leader(looks, 1_001 + ClusterSnapshot.SILENT_AFTER_MILLIS)).isEmpty();
    }

    @Test
    void a_killed_leader_is_no_longer_shown_as_leader() {
        var looks = Looks.healthy();
        leader(looks, 1_000);
        assertThat(leader(looks.process("n0", "stopped", 1), 1_001)).isEmpty();
    }

    @Test
    void a_restarted_process_does_not_inherit_the_leadership_of_its_predecessor() {
        var looks = Looks.healthy();
        leader(looks, 1_000);
        looks.silent("n0");
        assertThat(leader(looks.process("n0", "running", 2), 1_100)).isEmpty();
    }

    @Test
    void a_leader_in_a_higher_term_replaces_one_that_still_claims_to_lead() {
        var looks = Looks.healthy().leads("n1", 2, "n1", "n2");
        assertThat(leader(looks, 1_000)).contains("n1");
    }

    @Test
    void a_deposed_leader_is_not_shown_again_when_its_successor_stops() {
        var looks = Looks.healthy().leads("n1", 2, "n1", "n2");
        leader(looks, 1_000);
        looks.process("n1", "stopped", 1);
        assertThat(leader(looks, 1_500)).isEmpty();
    }

    @Test
    void no_leader_is_shown_if_two_nodes_claim_the_same_term() {
        assertThat(leader(Looks.healthy().leads("n1", 1, "n1"), 1_000)).isEmpty();
    }

    @Test
    void a_shard_has_at_most_one_row_that_says_leader() {
        var looks = Looks.healthy().leads("n1", 2, "n1", "n2");
        leader(looks, 1_000);
        assertThat(ShardRule.shards(snapshot)).singleElement().satisfies(shard -> {
            assertThat(shard.leader()).isEqualTo("n1");
            assertThat(shard.term()).isEqualTo(2);
            assertThat(shard.replicas()).extracting(State.Replica::role).containsExactly("", "leader", "follower");
        });
    }

    @Test
    void the_row_of_a_silent_node_shows_its_age_and_no_role() {
        var looks = Looks.healthy();
        leader(looks, 1_000);
        leader(looks.silent("n2"), 4_000);
        assertThat(ShardRule.shards(snapshot).getFirst().replicas().getLast()).satisfies(row -> {
            assertThat(row.ageMillis()).isEqualTo(3_000);
            assertThat(row.role()).isEmpty();
            assertThat(row.inSync()).isFalse();
            assertThat(row.end()).isEqualTo(120);
        });
    }

    @Test
    void a_dead_leaders_row_shows_the_log_end_that_it_last_reported() {
        var looks = Looks.healthy();
        leader(looks, 1_000);
        looks.process("n0", "stopped", 1).leadsAt(100, "n1", 2, "n1", "n2");
        leader(looks, 2_000);
        assertThat(ShardRule.shards(snapshot).getFirst().replicas().getFirst()).satisfies(row -> {
            assertThat(row.end()).isEqualTo(120);
            assertThat(row.lagBytes()).isZero();
        });
    }
}
