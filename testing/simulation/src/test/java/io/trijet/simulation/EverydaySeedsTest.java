// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A few seeds in which no message may be late after one fault or planned action.
final class EverydaySeedsTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.EVERYDAY);

    @Test
    void a_killed_node_holds_up_no_message() {
        SeedSearch.assertPassUntilMet(OPTIONS.with(Fault.FOCUSED).with(Fault.KILL), 1, Situation.KILLED);
    }

    @Test
    @Tag("long")
    void no_everyday_event_holds_up_a_message() {
        SeedSearch.assertPassUntilMet(
                OPTIONS,
                20,
                Situation.KILLED,
                Situation.PAUSED,
                Situation.LINK_CUT,
                Situation.CONNECTION_RESET,
                Situation.RE_SEEDED,
                Situation.RETIRED,
                Situation.TRANSFERRED,
                Situation.REPLICAS_MOVED,
                Situation.CONSUMERS_DEPLOYED,
                Situation.CONSUMERS_KILLED,
                Situation.KILLED_AFTER_GO_AWAY,
                Situation.RECEIVE_REPEATED);
    }

    @Test
    @Tag("long")
    void the_same_seed_is_the_same_run() {
        assertThat(SimulationRun.of(1, OPTIONS).traceHash())
                .isEqualTo(SimulationRun.of(1, OPTIONS).traceHash());
    }
}
