// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A few seeds with the Java 4.9, Go and C++ remoting clients.
final class OtherClientSeedsTest {
    private static final RunOptions OPTIONS =
            SeedSearch.focused(ReplicationMode.RAFT, Fault.OTHER_CLIENTS, Fault.KILL, Fault.LEAVE, Fault.LIGHT_LOAD);

    @Test
    @Tag("long")
    void failed_messages_are_retried_and_transactions_are_checked_through_crashes() {
        SeedSearch.assertPassUntilMet(
                OPTIONS, 10, Situation.OTHER_CLIENT_RETRIED, Situation.CHECKED_BEHIND_ABSENT_PRODUCER);
    }

    @Test
    @Tag("long")
    void the_same_seed_is_the_same_run() {
        assertThat(SimulationRun.of(1, OPTIONS).traceHash())
                .isEqualTo(SimulationRun.of(1, OPTIONS).traceHash());
    }
}
