// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.VotingConfiguration;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.wire.DirectoryState;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KnownDirectoriesTest {
    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    private static Membership members(int count) {
        var members = IntStream.range(0, count)
                .mapToObj(number -> new NodeId("n" + number))
                .toList();
        return Membership.of("cluster", members.getFirst(), "ab12", members, Collections.emptySortedMap());
    }

    /// The longest that there can be.
    private static DirectoryState state(int number) {
        return new DirectoryState("d".repeat(Membership.MAX_NAME_BYTES), number + 1, number, 7, 1_000L * number);
    }

    private void learnAll(Membership membership) {
        machine.lane("broker-a").run(() -> {
            try {
                var known = new KnownDirectories(machine.disk(), membership);
                for (int number = 1; number < membership.members().size(); number++)
                    known.learn(new NodeId("n" + number), state(number));
                known.save(machine.lane("broker-a"), failure -> {
                    throw new AssertionError(failure);
                });
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        world.runFor(1_000_000_000L);
        machine.cutPower();
    }

    @Test
    void a_node_remembers_as_many_others_as_a_cluster_can_have() throws IOException {
        var membership = members(VotingConfiguration.MAX_NUMBERS);
        machine.start();
        learnAll(membership);
        machine.start();
        var known = new KnownDirectories(machine.disk(), membership);
        for (int number = 1; number < VotingConfiguration.MAX_NUMBERS; number++)
            assertThat(known.of(new NodeId("n" + number))).contains(state(number));
    }

    @Test
    void nine_nodes_need_one_file() throws IOException {
        machine.start();
        learnAll(members(9));
        machine.start();
        assertThat(machine.disk().names()).isEqualTo(List.of("peers"));
    }
}
