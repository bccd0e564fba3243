// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A few seeds in which new consumer groups start where their policies say, and skip nothing after a restart.
final class NewGroupSeedsTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.NEW_GROUPS);

    @Test
    void a_new_group_that_is_restarted_skips_nothing() {
        SeedSearch.assertPassUntilMet(OPTIONS, 1, Situation.NEW_GROUPS_RESTARTED);
    }

    @Test
    @Tag("long")
    void a_new_group_skips_nothing_if_its_leader_changes_as_it_starts() {
        SeedSearch.assertPassUntilMet(OPTIONS, 30, Situation.LEADER_CHANGED_AT_GROUP_START);
    }

    @Test
    @Tag("long")
    void the_same_seed_is_the_same_run() {
        assertThat(SimulationRun.of(1, OPTIONS).traceHash())
                .isEqualTo(SimulationRun.of(1, OPTIONS).traceHash());
    }
}
