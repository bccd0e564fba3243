// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;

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
            var result = SimulationRun.of(seed, options);
            assertThat(result.violations())
                    .as("./trijet sim --seed %d %s", seed, String.join(" ", Shrinker.options(options)))
                    .isEmpty();
            unmet.removeIf(situation -> result.situations().times(situation) > 0);
        }
        assertThat(unmet).as("not met in %d seeds", MAX_SEEDS).isEmpty();
    }

    /// The options with exactly these kinds of faults.
    static RunOptions only(RunOptions options, Fault... faults) {
        var result = options;
        for (var fault : Fault.values())
            result = List.of(faults).contains(fault) ? result.with(fault) : result.without(fault);
        return result;
    }
}
