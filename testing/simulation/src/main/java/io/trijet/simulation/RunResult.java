// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.simulation.checker.RunSummary;
import io.trijet.simulation.checker.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// Result of one seed. `traceHash` is equal only for two identical runs.
record RunResult(
        long seed,
        RunPlan plan,
        List<Violation> violations,
        Optional<RunSummary> summary,
        Situations situations,
        long traceHash,
        RunFigures figures,
        Map<String, SortedMap<NodeId, Long>> reducedSizes) {
    RunResult {
        violations = List.copyOf(violations);
    }

    boolean passed() {
        return violations.isEmpty();
    }
}
