// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class CheckTurnsTest {
    private final NavigableSet<Long> producers = new TreeSet<>(List.of(1L, 2L, 3L, 4L));
    private CheckTurns turns = CheckTurns.NONE;

    private List<Long> take(int maxCount, Supplier<Optional<CheckTurns.Turn>> next) {
        var asked = new ArrayList<Long>();
        for (var turn = next.get(); turn.isPresent() && asked.size() < maxCount; turn = next.get()) {
            asked.add(turn.get().producer());
            turns = turn.get().after();
        }
        return asked;
    }

    @Test
    void a_new_producer_gets_a_check_before_any_other_gets_a_second_one() {
        assertThat(take(6, () -> turns.next(producers, OptionalLong.empty(), true, 2)))
                .containsExactly(3L, 4L, 2L, 1L, 2L, 3L);
        producers.add(9L);
        assertThat(take(2, () -> turns.next(producers, OptionalLong.empty(), true, 2)))
                .containsExactly(9L, 1L);
    }

    @Test
    void the_sender_has_its_own_turns_and_the_others_are_owed_one_each() {
        assertThat(take(1, () -> turns.next(producers, OptionalLong.of(2), false, 0)))
                .containsExactly(1L);
        assertThat(take(2, () -> turns.next(producers, OptionalLong.of(2), true, 0)))
                .containsExactly(2L, 2L);
        assertThat(take(9, () -> turns.owed(producers, OptionalLong.of(2), 0))).containsExactly(3L, 4L);
    }

    @Test
    void a_new_leader_owes_every_producer_a_check() {
        assertThat(take(9, () -> turns.owed(producers, OptionalLong.of(2), 0))).containsExactly(2L, 1L, 3L, 4L);
    }
}
