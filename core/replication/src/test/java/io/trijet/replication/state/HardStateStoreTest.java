// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.HardState;
import io.trijet.world.SimulatedDisk;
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
}
