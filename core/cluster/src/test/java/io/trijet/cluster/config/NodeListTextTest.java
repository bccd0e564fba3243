// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.cluster.config.NodeList.Listed;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.consensus.MemberSet;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The text that nodes of released versions store, send and expect.
final class NodeListTextTest {
    private static Listed listed(String name, Role role, String rack) {
        return new Listed(new NodeId(name), new Address("host-" + name, 7), role, rack);
    }

    @Test
    void a_list_has_its_number_the_nodes_the_added_shards_and_the_placement() {
        var list = new NodeList(
                12,
                List.of(
                        listed("a", Role.VOTER, "r1"),
                        listed("b", Role.LEARNER, ""),
                        listed("c", Role.AWAY, ""),
                        listed("d", Role.LEAVING, ""),
                        listed("e", Role.LEFT, "")),
                List.of(
                        new AddedShard("x", Stage.OPEN, new TreeMap<>(Map.of(0, "id0", 2, "id2"))),
                        new AddedShard("y", Stage.READABLE, new TreeMap<>(Map.of(1, "id1"))),
                        AddedShard.coming("z")),
                new Placement(3, List.of(MemberSet.of(IntStream.of(0, 1, 2)), MemberSet.of(IntStream.of(0, 2, 3)))));
        var text = "12 voter/r1,host-a:7,a learner,host-b:7,b away,host-c:7,c leaving,host-d:7,d left,host-e:7,e"
                + " broker=open,0:id0/2:id2,x broker=readable,1:id1,y broker=coming,,z copies=3:7,13";

        assertThat(list).hasToString(text);
        assertThat(NodeList.parse(text)).isEqualTo(list);
    }
}
