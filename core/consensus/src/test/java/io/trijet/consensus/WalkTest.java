// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Long random histories. `-Dwalk.seeds=…` for more of them; a failure names its seed, which is all it takes to
/// see it again: `-Dwalk.first=<seed> -Dwalk.seeds=1`.
final class WalkTest {
    private static final int SEEDS = Integer.getInteger("walk.seeds", 25);
    private static final int FEW_SEEDS = 3;
    private static final int FIRST = Integer.getInteger("walk.first", 1);
    private static final int STEPS = 10_000;

    @ParameterizedTest
    @CsvSource({"3, 3", "5, 5", "5, 3", "4, 1"})
    void random_fault_histories_lose_nothing_and_converge(int members, int voters) {
        walk(members, voters, FEW_SEEDS);
    }

    /// Where not all members vote at first, the voters change.
    @ParameterizedTest
    @CsvSource({"3, 3", "5, 5", "5, 3", "4, 1"})
    @Tag("long")
    void many_random_histories_with_transfers_and_reads_lose_nothing_and_converge(int members, int voters) {
        var deeds = walk(members, voters, SEEDS);
        assertThat(deeds.transfers()).isPositive();
        assertThat(deeds.confirmed()).isPositive();
        assertThat(deeds.rejected()).isPositive();
        if (voters < members) assertThat(deeds.changes()).isGreaterThan(5 * SEEDS);
    }

    private static Walk.Deeds walk(int members, int voters, int seeds) {
        var sum = new Walk.Deeds(0, 0, 0, 0, 0, 0);
        for (int seed = FIRST; seed < FIRST + seeds; seed++) {
            try {
                sum = sum.plus(new Walk(seed, members, voters).run(STEPS));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        members + " members, " + voters + " voters, seed " + seed + ": " + e.getMessage(), e);
            }
        }
        System.out.println(members + " members, " + voters + " voters, " + seeds + " seeds: " + sum);
        assertThat(sum.elections()).isGreaterThan(seeds);
        assertThat(sum.committed()).isGreaterThan(10 * seeds);

        return sum;
    }
}
