// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class OperatorSeedsTest {
    @Test
    void concurrent_edits_stay_linearizable_while_leaders_fail() {
        var options = SeedSearch.only(
                RunOptions.of(Optional.of(ReplicationMode.RAFT), 10 * RunPlan.SECOND)
                        .withNodes(3),
                Fault.FOCUSED,
                Fault.LIGHT_LOAD,
                Fault.OPERATORS,
                Fault.ISOLATE,
                Fault.KILL);
        SeedSearch.assertPassUntilMet(
                options,
                2,
                Situation.EDIT_APPLIED,
                Situation.EDIT_CONFLICT,
                Situation.EDIT_INVALID,
                Situation.EDIT_UNKNOWN);
    }
}
