// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A seed in which a census compares each node's heap with its budget.
final class GreedySeedsTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.GREEDY_CLIENTS);

    @Test
    @Tag("long")
    void the_budget_explains_what_greedy_clients_make_a_node_retain() {
        SeedSearch.assertPassUntilMet(OPTIONS, 1, Situation.HEAP_MATCHED_BUDGET);
    }
}
