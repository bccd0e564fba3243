// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.storage.kept.KeptCompactionRule.Load;
import io.trijet.storage.kept.KeptCompactionRule.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeptCompactionRuleTest {
    private static final KeptCopy.Sizes MAX = new KeptCopy.Sizes(800, 80, 160, 50);
    private static final Load FULL = new Load(800, 700, 1, 1, true);
    private static final Load SMALL = new Load(99, 90, 1, 1, true);

    @Test
    void a_file_is_compacted_once_less_than_half_of_it_is_live() {
        assertThat(KeptCompactionRule.find(List.of(FULL, new Load(800, 400, 1, 1, true), FULL), MAX, Tuning.STANDARD)
                        .isEmpty())
                .isTrue();
        assertThat(KeptCompactionRule.find(List.of(FULL, new Load(800, 399, 1, 1, true), FULL), MAX, Tuning.STANDARD))
                .isEqualTo(new Range(1, 2));
        assertThat(KeptCompactionRule.find(List.of(FULL, new Load(800, 1, 1, 1, true)), MAX, Tuning.STANDARD)
                        .isEmpty())
                .as("the last one is left alone")
                .isTrue();
    }

    @Test
    void the_last_file_is_dropped_once_none_of_it_is_live() {
        assertThat(KeptCompactionRule.find(List.of(FULL, new Load(800, 0, 1, 1, true)), MAX, Tuning.STANDARD))
                .isEqualTo(new Range(1, 2));
    }

    @Test
    void eight_adjacent_small_files_are_merged() {
        var files = new ArrayList<>(Collections.nCopies(7, SMALL));
        files.add(new Load(100, 90, 1, 1, true));
        files.addAll(Collections.nCopies(8, SMALL));
        assertThat(KeptCompactionRule.find(files, MAX, Tuning.STANDARD).isEmpty())
                .isTrue();
        files.add(FULL);
        assertThat(KeptCompactionRule.find(files, MAX, Tuning.STANDARD)).isEqualTo(new Range(8, 16));
    }

    @Test
    void small_neighbours_stay_if_one_file_cannot_index_them() {
        assertThat(findAmongNine(new Load(99, 90, 10, 19, true))).isEqualTo(new Range(0, 8));
        assertThat(findAmongNine(new Load(99, 90, 11, 19, true))).isEqualTo(Range.NOTHING);
        assertThat(findAmongNine(new Load(99, 90, 10, 20, true))).isEqualTo(Range.NOTHING);
    }

    private static Range findAmongNine(Load each) {
        return KeptCompactionRule.find(Collections.nCopies(9, each), MAX, Tuning.STANDARD);
    }

    @Test
    void a_file_without_a_key_index_is_rewritten_even_if_it_is_the_last() {
        assertThat(KeptCompactionRule.find(List.of(FULL, new Load(800, 700, 1, 1, false)), MAX, Tuning.STANDARD))
                .isEqualTo(new Range(1, 2));
    }
}
