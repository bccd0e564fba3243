// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A few seeds in which consumers keep running while operators change their history.
final class ApplicationSeedsTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.APPLICATIONS);

    @Test
    @Tag("long")
    void every_message_is_accounted_for_in_every_episode() {
        SeedSearch.assertPassUntilMet(
                OPTIONS,
                3,
                Situation.APPLICATIONS_PINNED,
                Situation.CONSUMED_THROUGH_LEADER_CHANGE,
                Situation.CONSUMED_THROUGH_RESTORE,
                Situation.CONSUMED_THROUGH_RECOVERY,
                Situation.RECOVERED_AFTER_ZONE_RELAX,
                Situation.CONSUMED_FROM_RECREATED_TOPIC,
                Situation.PAUSED_BACKLOG_SKIPPED,
                Situation.RUNNING_GROUP_REWOUND,
                Situation.POISON_MESSAGE_SKIPPED,
                Situation.RETRY_OUTLIVED_LOG,
                Situation.DELAYED_MESSAGES_CROWDED_LOG,
                Situation.REDRIVE_OUTLIVED_LOG,
                Situation.RESTARTED_PRODUCER_CHECKED);
    }

    @Test
    @Tag("long")
    void the_account_may_show_a_duplicate_dead_letter_that_arrives_late() {
        var result = SimulationRun.of(2300221, OPTIONS.with(Fault.COLD_DISK));

        assertThat(result.plan().faults()).contains(Fault.APPLICATIONS);
        assertThat(result.violations()).isEmpty();
    }

    @Test
    @Tag("long")
    void the_same_seed_is_the_same_run() {
        assertThat(SimulationRun.of(1, OPTIONS).traceHash())
                .isEqualTo(SimulationRun.of(1, OPTIONS).traceHash());
    }
}
