// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderShareTest {
    /// As node n1 sees it; a group's preferred leader is the node of its number, counted round. `leaders` has
    /// one digit per group, `-` where nobody is known to lead; `goes` is the group that n1 should hand over, or
    /// -1.
    @ParameterizedTest(name = "{0} nodes, groups led by {1}: group {2} goes")
    @CsvSource({
        "3, 012,       -1",
        "3, 112,       -1",
        "3, 11-,       -1",
        "3, 111,        2",
        "3, 11,        -1",
        "3, 1,         -1",
        "3, 11021,     -1",
        "3, 111000,    -1",
        "3, 111100,     3",
        "3, 212112121, -1",
        "3, 111111000,  5",
        "1, 000,       -1",
        "5, 01114,      3"
    })
    void an_overloaded_node_transfers_the_last_shard_that_has_another_preferred_leader(
            int nodes, String leaders, int goes) {
        var config = config(nodes, leaders.length());
        var leads = new ShardLeaders(0);
        for (int i = 0; i < leaders.length(); i++) {
            char leader = leaders.charAt(i);
            Optional<NodeId> known = leader == '-' ? Optional.empty() : Optional.of(new NodeId("n" + leader));
            leads.report(i, 1, known, leader == '1', 0);
        }
        var going = IntStream.range(0, leaders.length())
                .filter(number -> new LeaderShare(config, leads, number).shouldTransfer())
                .boxed()
                .toList();
        assertThat(going).isEqualTo(goes < 0 ? List.of() : List.of(goes));
    }

    @Test
    void a_node_keeps_its_preferred_shards_even_beyond_its_share() {
        var config = config(5, 15);
        var listed = config.members().stream().map(member -> "voter," + member.broker() + "," + member.node());
        var onTheFirstThree = "copies=3:0" + ",7".repeat(14);
        config.nodes().update(NodeList.parse("1 " + listed.collect(Collectors.joining(" ")) + " " + onTheFirstThree));
        var leads = new ShardLeaders(0);
        for (int i = 0; i < 15; i++) {
            var preferred = config.preferredLeaderOf(i);
            leads.report(i, 1, Optional.of(preferred), preferred.equals(config.self()), 0);
        }

        assertThat(new LeaderShare(config, leads, 0).of(config.self())).isEqualTo(5);
        assertThat(IntStream.range(0, 15)).noneMatch(number -> new LeaderShare(config, leads, number).shouldTransfer());
    }

    private static NodeConfig config(int nodes, int shardCount) {
        var members = new ArrayList<NodeConfig.Member>();
        for (int i = 0; i < nodes; i++) {
            members.add(new NodeConfig.Member(
                    new NodeId("n" + i), new Address("10.0.0." + i, 10911), new Address("10.0.0." + i, 9876)));
        }
        var names = IntStream.range(0, shardCount).mapToObj(i -> "broker-" + i).toList();
        var settings = NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC);
        var self = members.get(Math.min(1, nodes - 1)).node();
        return new NodeConfig("trijet", "cluster-1", self, members, names, ReplicationMode.RAFT, settings);
    }
}
