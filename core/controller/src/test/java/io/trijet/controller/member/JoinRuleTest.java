// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinRuleTest {
    private static NodeList formed(int count) {
        var members = new LinkedHashMap<NodeId, Address>();
        for (int node = 0; node < count; node++) members.put(new NodeId("n" + node), new Address("h" + node, 1));
        return NodeList.formed(members);
    }

    private static JoinRule.Decision asked(NodeList before, int... nodes) {
        var asking = new TreeMap<NodeId, Address>();
        for (int node : nodes) asking.put(new NodeId("n" + node), new Address("h" + node, 1));
        return JoinRule.of(before, asking, 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "3, 1, 4", "3, 2, 5", "1, 8, 9", "3, 9, 12", "5, 6, 9"})
    void joining_nodes_become_voters_up_to_the_cluster_limit(int members, int asking, int voters) {
        var decision = asked(
                formed(members), IntStream.range(members, members + asking).toArray());
        assertThat(decision.next().orElseThrow().with(Role.VOTER)).hasSize(voters);
        assertThat(decision.rejections()).hasSize(members + asking - voters);
    }

    @Test
    void a_join_that_would_give_two_voters_waits_for_a_third_node() {
        var alone = asked(formed(1), 1);
        assertThat(alone.next()).isEmpty();
        assertThat(alone.rejections().get(new NodeId("n1"))).contains("two voters tolerate no failure");
        assertThat(asked(formed(1), 1, 2).next()).isPresent();
    }

    @Test
    void a_join_by_a_listed_node_changes_nothing() {
        var list = asked(formed(3), 3).next().orElseThrow();
        var again = asked(list, 0, 3);
        assertThat(again.next()).isEmpty();
        assertThat(again.rejections()).isEmpty();
    }

    @Test
    void a_removed_node_can_rejoin_only_if_an_operator_adds_it() {
        var n3 = new NodeId("n3");
        var joined = asked(formed(3), 3).next().orElseThrow();
        var removed = joined.with(n3, Role.LEARNER).with(n3, Role.LEFT);
        var decision = asked(removed, 3, 4);
        assertThat(decision.rejections().get(n3)).contains("was removed", "trijet node add n3@h3:1");
        assertThat(decision.next().orElseThrow().with(Role.VOTER))
                .contains(new NodeId("n4"))
                .doesNotContain(n3);

        var coming = new TreeMap<NodeId, Address>();
        coming.put(n3, new Address("h3", 1));
        var voters = removed.with(Role.VOTER);
        voters.add(n3);
        var added = removed.after(voters, coming, Set.of());
        assertThat(asked(added, 3).rejections()).as("an operator added it").isEmpty();
    }

    @Test
    void a_join_does_not_return_the_vote_to_a_node_that_is_being_removed() {
        var n3 = new NodeId("n3");
        var leaving = asked(formed(3), 3).next().orElseThrow().with(n3, Role.LEARNER);
        assertThat(asked(leaving, 3).next()).isEmpty();
    }
}
