// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which a node shuts down while requests are waiting.
final class ShutdownSeedsTest {
    @Test
    @Tag("long")
    void a_pull_that_waits_for_registrations_does_not_read_the_closed_log() {
        var result = SimulationRun.of(1504886, RunOptions.of(Optional.empty(), Main.FAULT_SECONDS * RunPlan.SECOND));

        assertThat(result.plan().faults()).contains(Fault.LEAVE, Fault.LOOPS);
        assertThat(result.violations()).isEmpty();
    }
}
