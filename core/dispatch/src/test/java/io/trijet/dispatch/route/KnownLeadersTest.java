// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.replication.LeaderClaim;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownLeadersTest {
    private static LeaderClaim claim(long term, String leader) {
        return new LeaderClaim(term, leader.isEmpty() ? Optional.empty() : Optional.of(new NodeId(leader)));
    }

    private static String reported(long ownTerm, LeaderClaim... claims) {
        return KnownLeaders.reported(ownTerm, List.of(claims)).map(NodeId::name).orElse("nobody");
    }

    @Test
    void a_better_member_reaches_the_lost_leader_and_all_that_this_node_reaches() {
        var own = List.of(claim(2, ""), claim(2, "n1"), claim(2, ""));

        assertThat(KnownLeaders.isBetter(List.of(claim(2, "n0"), claim(2, "n1"), claim(2, "")), own, 0))
                .isTrue();
        assertThat(List.of(
                        own,
                        List.of(claim(2, "n0"), claim(2, ""), claim(2, "n2")),
                        List.of(claim(1, "n0"), claim(2, "n1"), claim(2, "")),
                        List.of(claim(2, "n0"))))
                .noneMatch(other -> KnownLeaders.isBetter(other, own, 0));
    }

    @Test
    void the_leader_claim_with_the_highest_term_wins() {
        assertThat(reported(3, claim(5, "n2"), claim(4, "n1"))).isEqualTo("n2");
        assertThat(reported(3, claim(4, "n1"), claim(5, "n2"))).isEqualTo("n2");
    }

    @Test
    void a_claim_from_a_term_older_than_this_nodes_is_ignored() {
        assertThat(reported(4, claim(4, "n1"))).isEqualTo("n1");
        assertThat(reported(5, claim(4, "n1"))).isEqualTo("nobody");
    }

    @Test
    void a_claim_without_a_leader_is_ignored() {
        assertThat(reported(3, claim(5, ""), claim(4, "n1"))).isEqualTo("n1");
        assertThat(reported(3)).isEqualTo("nobody");
    }
}
