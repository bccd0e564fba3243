// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommitRuleTest {
    @ParameterizedTest(name = "local {0}, replicas {1}: {2}")
    @CsvSource({
        "100, '', 0",
        "100, '0', 0",
        "100, '40', 40",
        "100, '100', 100",
        "100, '140', 100",
        "0, '140', 0",
        "100, '40 60', 60",
        "100, '60 40', 60",
        "100, '0 100', 100",
        "100, '120 130', 100"
    })
    void with_one_required_replica_the_safe_end_is_limited_by_the_leader_and_the_furthest_follower(
            long local, String replicas, long expected) {
        assertThat(safeEnd(new CommitRule.Copied(1), local, replicas)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "local {0}, replicas {1}: {2}")
    @CsvSource({"100, '40', 0", "100, '40 60', 40", "100, '40 60 50', 50", "100, '200 200', 100"})
    void with_two_required_replicas_the_safe_end_is_limited_by_the_second_furthest_follower(
            long local, String replicas, long expected) {
        assertThat(safeEnd(new CommitRule.Copied(2), local, replicas)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "100, ''", "100, '5'", "100, '500'"})
    void under_the_local_rule_the_safe_end_is_the_leaders_end(long local, String replicas) {
        assertThat(safeEnd(new CommitRule.Local(), local, replicas)).isEqualTo(local);
    }

    @Test
    void array_entries_beyond_the_replica_count_are_ignored() {
        assertThat(new CommitRule.Copied(1).safeEnd(100, new long[] {10, 90}, 1))
                .isEqualTo(10);
    }

    @Test
    void the_safe_end_matches_a_reference_that_sorts() {
        var chance = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            var replicas = chance.longs(chance.nextInt(6), 0, 50).toArray();
            int copies = 1 + chance.nextInt(4);
            long local = chance.nextLong(50);
            var sorted = replicas.clone();
            Arrays.sort(sorted);
            long replicated = sorted.length < copies ? 0 : sorted[sorted.length - copies];
            assertThat(new CommitRule.Copied(copies).safeEnd(local, replicas, replicas.length))
                    .isEqualTo(Math.min(local, replicated));
        }
    }

    @Test
    void a_rule_with_zero_required_replicas_is_rejected() {
        assertThatThrownBy(() -> new CommitRule.Copied(0)).hasMessage("copies must be at least 1, was 0");
    }

    private static long safeEnd(CommitRule rule, long local, String replicas) {
        var positions = replicas.isBlank()
                ? new long[0]
                : Arrays.stream(replicas.split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
        return rule.safeEnd(local, positions, positions.length);
    }
}
