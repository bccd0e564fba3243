// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.trial.Step;
import org.junit.jupiter.api.Test;

final class LoadedFaultsTest {
    @Test
    void faults_that_overlap_share_one_load() {
        var overlapping = "pause follower, hold 2, kill leader, heal, settle";
        var next = "kill all, heal";

        assertThat(LoadedFaults.episodes(Step.parse("hold 1, " + overlapping + ", " + next)))
                .containsExactly(Step.parse("hold 1"), Step.parse(overlapping), Step.parse(next));
    }
}
