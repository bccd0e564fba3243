// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Long random histories. `-Dwalk.seeds=…` for more of them; a failure names its seed, which is all it takes to
/// see it again: `-Dwalk.first=<seed> -Dwalk.seeds=1`.
final class WalkTest {
    private static final int SEEDS = Integer.getInteger("walk.seeds", 25);
    private static final int FIRST = Integer.getInteger("walk.first", 1);
    private static final int STEPS = 10_000;

    @Test
    void whatever_happens_to_three_members_nothing_is_lost_and_they_agree_in_the_end() {
        walk(3, 3);
    }

    @Test
    void whatever_happens_to_five_members_nothing_is_lost_and_they_agree_in_the_end() {
        walk(5, 5);
    }

    @Test
    void whatever_happens_while_the_voters_change_nothing_is_lost_and_they_agree_in_the_end() {
        assertThat(walk(5, 3).changes()).isGreaterThan(5 * SEEDS);
        assertThat(walk(4, 1).changes()).isGreaterThan(5 * SEEDS);
    }

    private static Walk.Deeds walk(int members, int voters) {
        var sum = new Walk.Deeds(0, 0, 0, 0, 0, 0);
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                sum = sum.plus(new Walk(seed, members, voters).run(STEPS));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        members + " members, " + voters + " voters, seed " + seed + ": " + e.getMessage(), e);
            }
        }
        System.out.println(members + " members, " + voters + " voters, " + SEEDS + " seeds: " + sum);
        assertThat(sum.elections()).isGreaterThan(SEEDS);
        assertThat(sum.committed()).isGreaterThan(10 * SEEDS);
        assertThat(sum.transfers()).isPositive();
        assertThat(sum.confirmed()).isPositive();
        assertThat(sum.refused()).isPositive();
        return sum;
    }
}
