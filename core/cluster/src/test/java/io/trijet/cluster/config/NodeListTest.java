// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeConfig.Member;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeListTest {
    private static final NodeId N0 = new NodeId("n0");
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private static Address address(NodeId node) {
        return new Address("10.0.0." + node.name().substring(1), 10_912);
    }

    private static NodeList formed() {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : List.of(N2, N0, N1)) members.put(node, address(node));
        return NodeList.formed(members);
    }

    private static NodeList grown() {
        return formed().after(Set.of(N0, N1, N3), new TreeMap<>(Map.of(N3, address(N3))), Set.of());
    }

    @Test
    void a_node_that_leaves_and_is_added_again_round_trips_through_the_text_format() {
        var grown = grown();
        assertThat(grown.with(Role.VOTER)).containsExactly(N0, N1, N3);
        assertThat(grown.with(Role.LEARNER)).containsExactly(N2);

        var without = grown.after(Set.of(N0, N1, N3), new TreeMap<>(), Set.of(N2));
        var again = without.after(Set.of(N0, N1, N3), new TreeMap<>(Map.of(N2, address(N2))), Set.of());
        assertThat(again)
                .hasToString("3 left,10.0.0.2:10912,n2 voter,10.0.0.0:10912,n0 voter,10.0.0.1:10912,n1"
                        + " voter,10.0.0.3:10912,n3 learner,10.0.0.2:10912,n2");
        assertThat(NodeList.parse(again + "\n")).isEqualTo(again);
        assertThat(without.gone()).containsExactly(N2);
        assertThat(again.gone()).isEmpty();
    }

    @Test
    void racks_and_added_shards_survive_encoding() {
        var list = grown().withRacks(Map.of(N0, "eu-1a", N3, "eu-1b"))
                .withReplicationFactor(3, 3)
                .withShard("broker-d")
                .withInitialVoters(new TreeMap<>(Map.of(0, "ab12", 3, "cd34")))
                .withShard("x:/y");
        assertThat(NodeList.parse(list.toString())).isEqualTo(list);
        assertThat(list.toString())
                .contains(
                        " voter/eu-1a,10.0.0.0:10912,n0 ",
                        " broker=coming,0:ab12/3:cd34,broker-d broker=coming,,x:/y ");
        assertThat(list.shards(AddedShard.Stage.COMING)).containsExactly("broker-d", "x:/y");
        assertThat(list.isPlaced(5)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "1 voter", "1 voter,10.0.0.1:1,", "1 king,10.0.0.1:1,n0", "1 voter,nowhere,n0"})
    void a_malformed_node_list_is_rejected(String text) {
        assertThatThrownBy(() -> NodeList.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_node_uses_the_newest_list_and_prefers_its_configured_addresses() {
        var configured = Stream.of(N2, N0, N1)
                .map(node -> new Member(node, new Address("moved", 1), new Address("moved", 9_876)))
                .toList();
        var nodes = new ClusterNodes(configured);
        nodes.update(grown());
        nodes.update(formed());
        assertThat(nodes.list()).isEqualTo(grown());
        assertThat(nodes.present()).hasSize(4).startsWith(configured.toArray(Member[]::new));
        assertThat(nodes.present().getLast())
                .isEqualTo(new Member(N3, new Address("10.0.0.3", 10_911), new Address("10.0.0.3", 9_876)));

        nodes.update(grown().after(Set.of(N0, N1, N3), new TreeMap<>(), Set.of(N2)));
        assertThat(nodes.numbered())
                .containsExactly(Optional.empty(), Optional.of(N0), Optional.of(N1), Optional.of(N3));
        assertThat(nodes.find(N2)).as("somebody may still speak of it").isPresent();
    }

    @Test
    void only_a_learner_can_be_marked_as_leaving() {
        var marked = grown().withLeaving(Set.of(N0, N2));
        assertThat(marked.with(Role.LEAVING)).containsExactly(N2);
        assertThat(marked.with(Role.VOTER)).containsExactly(N0, N1, N3);

        var without = grown().after(Set.of(N0, N1, N3), new TreeMap<>(), Set.of(N2));
        assertThat(without.withLeaving(Set.of(N2))).isEqualTo(without);
    }
}
