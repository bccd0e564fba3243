// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.HardState;
import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class HardStateStoreTest {
    /// What was promised is promised after a power cut, too.
    @Test
    void a_vote_and_its_term_survive_a_power_cut() throws IOException {
        var disk = new SimulatedDisk(new World(1));
        var hardState = new HardState(7, OptionalInt.of(2));
        var store = new HardStateStore(disk, true);
        store.save(store.remembered().withHardState(hardState));
        disk.losePower();
        disk.revive();
        assertThat(new HardStateStore(disk, true).remembered().hardState()).isEqualTo(hardState);
    }

    @Test
    void a_safe_end_that_the_periodic_save_lowers_is_durable_at_once() throws IOException {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        var file = new HardStateStore(node.disk(), true).safeEndFile();
        file.set(1000);

        file.raise(0, node.lane("a"), why -> {
            throw new AssertionError(why);
        });

        assertThat(file.marked()).isZero();
        assertThat(node.disk().durableBytes("safe")).isEqualTo(node.disk().bytes("safe"));
    }
}
