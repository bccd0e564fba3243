// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.RunSummary;
import io.trijet.simulation.checker.Violation;
import java.util.List;
import java.util.Optional;

/// Result of one seed. `traceHash` is equal only for two identical runs.
record RunResult(
        long seed,
        RunPlan plan,
        List<Violation> violations,
        Optional<RunSummary> summary,
        Situations situations,
        long traceHash,
        RunFigures figures) {
    RunResult {
        violations = List.copyOf(violations);
    }

    boolean passed() {
        return violations.isEmpty();
    }
}
