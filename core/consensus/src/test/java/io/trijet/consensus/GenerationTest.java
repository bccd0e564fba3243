// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.Generation.Relation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members 1 and 2 have each recovered a shard in term 5, unaware of each other.
final class GenerationTest {
    private static final Generation OURS = Generation.FIRST.next(5, 11, 1, new LogEnd(5, 100), List.of());
    private static final Generation RIVAL = Generation.FIRST.next(5, 22, 2, new LogEnd(5, 80), List.of());

    private static Generation after(Generation parent, long id, long end, Generation... rivals) {
        long term = parent.firstTerm() + 1;
        return parent.next(term, id, 1, new LogEnd(term, end), List.of(rivals));
    }

    @Test
    void each_generation_has_its_own_range_of_terms() {
        assertThat(OURS.firstTerm()).isEqualTo(1_001_000_000);
        assertThat(RIVAL.firstTerm()).isEqualTo(1_002_000_000);
        assertThat(after(OURS, 33, 200, after(RIVAL, 44, 90)).number()).isEqualTo(3);
    }

    @Test
    void only_a_generation_that_knows_every_recovery_and_has_later_terms_is_a_descendant() {
        var twin = Generation.FIRST.next(5, 33, 1, new LogEnd(5, 100), List.of());
        long term = OURS.firstTerm() + 1;

        assertThat(OURS.relationOf(OURS, term)).isEqualTo(Relation.SAME);
        assertThat(OURS.relationOf(Generation.FIRST, term)).isEqualTo(Relation.ANCESTOR);
        assertThat(OURS.relationOf(twin, term)).isEqualTo(Relation.RIVAL);
        assertThat(OURS.relationOf(after(RIVAL, 33, 90), term)).isEqualTo(Relation.RIVAL);
        assertThat(OURS.relationOf(after(RIVAL, 33, 90, OURS), term)).isEqualTo(Relation.DESCENDANT);
        assertThat(Generation.FIRST.relationOf(OURS, 5)).isEqualTo(Relation.DESCENDANT);
        assertThat(Generation.FIRST.relationOf(OURS, OURS.firstTerm())).isEqualTo(Relation.RIVAL);
    }

    @Test
    void the_fork_is_the_lowest_of_the_recoveries_that_are_not_common_to_all() {
        assertThat(after(OURS, 33, 200).fork()).isEqualTo(200);
        assertThat(after(OURS, 33, 200, RIVAL).fork()).isEqualTo(80);
        assertThat(after(RIVAL, 33, 200, OURS).fork()).isEqualTo(80);
        assertThat(after(OURS, 33, 200, after(OURS, 44, 300)).fork()).isEqualTo(200);
    }

    @Test
    void only_recoveries_after_a_term_rewrite_its_log() {
        var second = after(OURS, 33, 200);

        assertThat(second.forkAfter(5)).isEqualTo(100);
        assertThat(second.forkAfter(OURS.firstTerm())).isEqualTo(200);
        assertThat(second.forkAfter(second.firstTerm())).isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest(name = "a log of term {0} up to {1} shares {2}")
    @CsvSource({"5, 150, 100", "5, 70, 70", "4, 150, 40", "6, 150, 10"})
    void a_returning_member_keeps_only_what_the_founder_certainly_had(long term, long end, long shared) {
        var log = new TermHistory(10, end, List.of(new TermHistory.Term(term, 10)));

        assertThat(OURS.sharedWith(log, term, 40)).isEqualTo(shared);
        assertThat(after(OURS, 33, 200).sharedWith(log, term, 40)).isEqualTo(shared);
    }

    @Test
    void a_member_that_has_missed_64_recoveries_is_a_rival() {
        var latest = OURS;
        for (int missed = 1; missed < Generation.MAX_FOUNDINGS; missed++) latest = after(latest, 100 + missed, 200);

        assertThat(OURS.relationOf(latest, OURS.firstTerm())).isEqualTo(Relation.DESCENDANT);
        assertThat(OURS.relationOf(after(latest, 33, 200), OURS.firstTerm())).isEqualTo(Relation.RIVAL);
    }
}
