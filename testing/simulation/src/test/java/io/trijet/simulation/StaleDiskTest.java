// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StaleDiskTest {
    @Test
    @Tag("long")
    void a_sync_master_is_not_rolled_back_while_a_slave_installs_a_snapshot() {
        var result = SimulationRun.of(1503986, RunOptions.of(Optional.empty(), Main.FAULT_SECONDS * RunPlan.SECOND));

        assertThat(result.plan().mode()).isEqualTo(ReplicationMode.SYNC);
        assertThat(result.plan().faults()).contains(Fault.OLD_COPY);
        assertThat(result.violations()).isEmpty();
    }
}
