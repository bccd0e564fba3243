// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which a low limit makes the leader reject most requests as busy.
final class ThrottledSeedsTest {
    @Test
    @Tag("long")
    void version_5_consumers_receive_every_message_although_only_one_append_fits() {
        var result = SimulationRun.of(
                2500166,
                RunOptions.of(Optional.empty(), Main.FAULT_SECONDS * RunPlan.SECOND)
                        .without(Fault.EVERYDAY)
                        .without(Fault.NEW_GROUPS));

        assertThat(result.plan().faults()).contains(Fault.VERSION_5, Fault.LOW_LIMITS);
        assertThat(result.reducedSizes()).containsKey("max-unacknowledged-bytes");
        assertThat(result.violations()).isEmpty();
    }

    @Test
    @Tag("long")
    void a_takeover_copies_dead_letters_although_none_was_stored_during_the_faults() {
        var result = SimulationRun.of(
                2602604,
                RunOptions.of(Optional.empty(), Main.FAULT_SECONDS * RunPlan.SECOND)
                        .without(Fault.EVERYDAY)
                        .without(Fault.NEW_GROUPS));

        assertThat(result.plan().faults()).contains(Fault.MIRROR, Fault.LOW_LIMITS);
        assertThat(result.violations()).isEmpty();
    }
}
