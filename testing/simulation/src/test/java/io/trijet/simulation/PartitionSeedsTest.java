// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A few seeds in which links stay cut while clients run behind a load balancer.
final class PartitionSeedsTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.PARTIAL_PARTITION);

    @Test
    @Tag("long")
    void clients_make_progress_behind_both_load_balancers() {
        SeedSearch.assertPassUntilMet(
                OPTIONS,
                3,
                Situation.BEHIND_HAPROXY,
                Situation.BEHIND_KUBERNETES_SERVICE,
                Situation.MESSAGE_RELAYED,
                Situation.RELAY_LOST,
                Situation.RESTARTED_IN_PARTITION);
    }

    /// Three nodes have only one majority.
    @Test
    @Tag("long")
    void clients_make_progress_with_quorums_on_both_sides() {
        SeedSearch.assertPassUntilMet(OPTIONS.withNodes(5), 1, Situation.QUORUMS_ON_BOTH_SIDES);
    }

    @Test
    @Tag("long")
    void the_same_seed_is_the_same_run() {
        assertThat(SimulationRun.of(1, OPTIONS).traceHash())
                .isEqualTo(SimulationRun.of(1, OPTIONS).traceHash());
    }
}
