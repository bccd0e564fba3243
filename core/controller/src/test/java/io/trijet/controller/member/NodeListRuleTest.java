// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeListRuleTest {
    private static final List<NodeId> CONFIGURED =
            Stream.of("n0", "n1", "n2").map(NodeId::new).toList();

    /// `v0` is a voter n0, `l1` a learner n1, `x2` is n2, which has left.
    private static NodeList list(int number, String nodes) {
        if (nodes.isEmpty()) return NodeList.AS_FORMED;
        return NodeList.parse(number
                + Stream.of(nodes.split(" ", -1))
                        .map(node -> " " + role(node.charAt(0)) + ",h:1,n" + node.substring(1))
                        .collect(Collectors.joining()));
    }

    private static String role(char letter) {
        return switch (letter) {
            case 'v' -> "voter";
            case 'l' -> "learner";
            default -> "left";
        };
    }

    private static String objection(String before, String next) {
        return NodeListRule.objection(list(4, before), CONFIGURED, list(before.isEmpty() ? 1 : 5, next))
                .map(NodeListRejection::message)
                .orElse("");
    }

    @ParameterizedTest
    @CsvSource({
        "'', v0 v1 v2 v3 v4",
        "'', v0 l1 l2",
        "v0 v1 v2 l3, v0 v1 v2 x3",
        "v0 v1 v2 x3, v0 v1 v2 x3 v3 v4",
        "v0 v1 v2, l0 l1 l2 v3",
    })
    void valid_node_list_changes_are_accepted(String before, String next) {
        assertThat(objection(before, next)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'', v1 v0 v2, nodes keep their numbers",
        "'', v0 v1, nodes keep their numbers",
        "v0 v1 v2 x3, v0 v1 v2 v3, has left the cluster",
        "v0 v1 v2 v3, v0 v1 v2 x3, is still a voter",
        "v0 v1 v2, v0 v1 v2 l2, node n2 already exists",
        "v0 v1 v2, v0 v1 l2, two voters tolerate no failure",
        "v0 v1 v2, l0 l1 l2, at least one node must vote",
        "'', v0 v1 v2 v3 v4 v5 v6 v7 v8 v9, first set the replication factor",
    })
    void invalid_node_list_changes_are_rejected_with_the_reason(String before, String next, String why) {
        assertThat(objection(before, next)).contains(why);
    }

    @Test
    void a_concurrent_change_of_the_node_list_is_rejected() {
        assertThat(NodeListRule.objection(list(5, "v0 v1 v2"), CONFIGURED, list(5, "v0 v1 v2 v3")))
                .hasValueSatisfying(why -> assertThat(why.message()).contains("changed concurrently"));
    }

    @Test
    void a_cluster_may_have_at_most_128_nodes_over_its_lifetime() {
        var gone = IntStream.range(3, 127).mapToObj(node -> " x" + node).collect(Collectors.joining());
        assertThat(objection("v0 v1 v2" + gone, "v0 v1 v2" + gone + " v127")).isEmpty();
        assertThat(objection("v0 v1 v2" + gone, "v0 v1 v2" + gone + " v127 v128"))
                .contains("128 nodes over its lifetime");
    }

    @Test
    void no_replication_factor_gives_a_broker_name_more_than_nine_voters() {
        var ten = list(5, "v0 v1 v2 v3 v4 v5 v6 v7 v8 v9");
        assertThat(NodeListRule.replicationFactor(ten.withReplicationFactor(9, 3), 3))
                .isEmpty();
        assertThat(NodeListRule.replicationFactor(list(5, "v0 v1 v2").withReplicationFactor(11, 3), 3))
                .isEmpty();
        assertThat(NodeListRule.replicationFactor(ten.withReplicationFactor(11, 3), 3))
                .hasValueSatisfying(why -> assertThat(why.message()).contains("at most 9 voters"));
    }

    @ParameterizedTest
    @CsvSource({"Broker_d-1.eu, true", "eu/d, true", "alive, false"})
    void a_new_broker_name_must_not_be_the_keepalive_channel(String name, boolean isAccepted) {
        var before = list(4, "v0 v1 v2");
        var added = before.withShard(name);
        assertThat(NodeListRule.newShards(before, added, List.of("a")).isEmpty())
                .isEqualTo(isAccepted);
        assertThat(NodeListRule.newShards(added, added.withShard("e"), List.of("a")))
                .isEmpty();
    }

    @Test
    void names_and_addresses_must_fit_into_files_and_messages() {
        assertThat(objection("v0 v1 v2", "v0 v1 v2 v" + "3".repeat(1_693))).isEmpty();
        assertThat(objection("v0 v1 v2", "v0 v1 v2 v" + "3".repeat(1_694))).contains("the maximum is 1700");
        var gone = "v0 v1 v2" + (" x" + "3".repeat(300)).repeat(96);
        assertThat(objection(gone, gone + " v4")).isEmpty();
        assertThat(objection(gone, gone + " v" + "4".repeat(100))).contains("exceed 30000 characters");
    }

    @ParameterizedTest
    @CsvSource({
        "v0 v1 v2 v3 v4, v0 v1 v2 l3 l4, n0 n1, n0 is down",
        "v0 v1 v2 v3 v4, v0 v1 v2 l3 l4, n0, n0 is down",
        "v0 v1 v2 l3 l4, v0 v1 v2 v3 v4, n4, n4 is down",
        "v0 v1 v2 v3 v4, l0 l1 v2 v3 v4, n0 n1, ''",
        "v0 v1 v2 v3 v4, l0 v1 v2 v3 v4, n0 n1, ''",
        "v0 v1 v2, v0 v1 v2 v3 v4, n0, ''",
        "v0 v1 v2, l0 v1 v2 v3, n0, ''",
    })
    void no_change_makes_a_broker_name_depend_on_a_node_that_is_down(
            String before, String next, String down, String why) {
        var dead = Stream.of(down.split(" ", -1)).map(NodeId::new).collect(Collectors.toSet());
        assertThat(NodeListRule.needsDown(list(4, before), list(5, next), List.of("broker-a"), dead)
                        .map(NodeListRejection::message)
                        .map(rejection -> rejection.substring(0, rejection.indexOf(',')))
                        .orElse(""))
                .isEqualTo(why);
    }
}
