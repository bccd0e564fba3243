// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RepairRuleTest {
    private static final long AFTER = 100;

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static NodeList nodes(int count, int copies) {
        var members = new LinkedHashMap<NodeId, Address>();
        for (int i = 0; i < count; i++) members.put(node(i), new Address("10.0.0." + i, 1));
        return NodeList.formed(members).withReplicationFactor(copies, 4);
    }

    private static Optional<NodeList> next(NodeList list, Map<NodeId, Long> silent) {
        return RepairRule.next(list, node -> silent.getOrDefault(node, 0L), AFTER, _ -> true);
    }

    @Test
    void a_long_absent_node_is_replaced_and_votes_again_when_it_returns() {
        var whole = nodes(5, 3);
        assertThat(next(whole, Map.of(node(1), AFTER - 1))).isEmpty();
        var repaired = next(whole, Map.of(node(1), AFTER)).orElseThrow();
        assertThat(repaired.with(Role.AWAY)).containsExactly(node(1));
        for (int shard = 1; shard < 4; shard++)
            assertThat(repaired.votersOf(shard)).hasSize(3).doesNotContain(node(1));
        assertThat(next(repaired, Map.of(node(1), 9 * AFTER))).isEmpty();
        assertThat(next(repaired, Map.of()).orElseThrow().with(Role.VOTER)).hasSize(5);
    }

    @Test
    void no_repair_starts_while_two_nodes_are_away_or_if_every_node_has_every_shard() {
        assertThat(next(nodes(5, 3), Map.of(node(1), AFTER, node(2), 1L))).isEmpty();
        assertThat(next(nodes(3, 3), Map.of(node(1), AFTER))).isEmpty();
        assertThat(next(nodes(5, 0), Map.of(node(1), AFTER))).isEmpty();
    }

    @Test
    void a_node_that_cannot_come_back_holds_up_no_repair() {
        var repaired = next(nodes(5, 3), Map.of(node(1), AFTER)).orElseThrow();
        var next = RepairRule.next(repaired, node -> node.equals(node(2)) ? AFTER : 0, AFTER, _ -> false);
        assertThat(next.orElseThrow().with(Role.AWAY)).containsExactly(node(1), node(2));
    }
}
