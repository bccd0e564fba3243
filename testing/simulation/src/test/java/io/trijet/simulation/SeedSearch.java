// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/// Runs seeds until they have met what a test is about. A test that named its seeds would silently stop testing that
/// whenever the simulator or the product changes.
final class SeedSearch {
    private static final int MAX_SEEDS = 80;

    private SeedSearch() {}

    /// Asserts that every seed passes, from the first until at least `minSeeds` have run and each situation has
    /// occurred.
    static void assertPassUntilMet(RunOptions options, int minSeeds, Situation first, Situation... others) {
        var unmet = EnumSet.of(first, others);
        for (long seed = 1; seed <= minSeeds || (!unmet.isEmpty() && seed <= MAX_SEEDS); seed++) {
            var result = assertPasses(seed, options);
            unmet.removeIf(situation -> result.situations().times(situation) > 0);
        }
        assertThat(unmet).as("not met in %d seeds", MAX_SEEDS).isEmpty();
    }

    /// Asserts that every seed passes, from the first until `count` of them have reduced the size or limit.
    static void assertPassWithReduced(RunOptions options, String size, int count) {
        int reduced = 0;
        for (long seed = 1; reduced < count && seed <= MAX_SEEDS; seed++)
            if (assertPasses(seed, options).reducedSizes().containsKey(size)) reduced++;
        assertThat(reduced).as("seeds of %d that reduce %s", MAX_SEEDS, size).isEqualTo(count);
    }

    private static RunResult assertPasses(long seed, RunOptions options) {
        var result = SimulationRun.of(seed, options);
        assertThat(result.violations())
                .as("./trijet sim --seed %d %s", seed, String.join(" ", Shrinker.options(options)))
                .isEmpty();
        return result;
    }

    /// The options of `--mode MODE --with FOCUSED,FAULTS`.
    static RunOptions focused(ReplicationMode mode, Fault... faults) {
        var result = RunOptions.of(Optional.of(mode), Main.FAULT_SECONDS * RunPlan.SECOND)
                .with(Fault.FOCUSED);
        for (var fault : faults) result = result.with(fault);
        return result;
    }

    /// The options with exactly these kinds of faults.
    static RunOptions only(RunOptions options, Fault... faults) {
        var result = options;
        for (var fault : Fault.values())
            result = List.of(faults).contains(fault) ? result.with(fault) : result.without(fault);
        return result;
    }
}
