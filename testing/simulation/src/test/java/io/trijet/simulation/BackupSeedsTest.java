// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which backups, restores, retention and a second cluster meet in the archive, with nothing else to slow the
/// load down.
final class BackupSeedsTest {
    @Test
    @Tag("long")
    void restored_and_second_clusters_serve_what_they_owe_and_delete_only_their_own() {
        var options = RunOptions.of(Optional.of(ReplicationMode.RAFT), 6 * RunPlan.SECOND)
                .withNodes(1)
                .withProducers(1)
                .withConsumers(1);
        for (var fault : Fault.values())
            if (fault != Fault.BACKUP && fault != Fault.SECOND_CLUSTER) options = options.without(fault);
        options = options.with(Fault.BACKUP).with(Fault.SECOND_CLUSTER);

        var situations = new Situations();
        for (long seed = 1; seed <= 6; seed++) {
            var result = SimulationRun.of(seed, options);
            assertThat(result.violations()).as("seed %d", seed).isEmpty();
            situations.add(result.situations());
        }
        assertThat(situations.times(Situation.RESTORED_WITH_KEPT)).isPositive();
        assertThat(situations.times(Situation.MESSAGES_ARCHIVED)).isPositive();
    }
}
