// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.ledger.ClientRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DayEventTest {
    private static List<DayEvent> whole(long seed) {
        return DayEvent.schedule(List.of(DayEvent.values()), new Random(seed));
    }

    @Test
    void the_seed_decides_the_order_of_a_whole_day() {
        assertThat(whole(1)).isEqualTo(whole(1)).isNotEqualTo(whole(2)).containsExactlyInAnyOrder(DayEvent.values());
    }

    @Test
    void lasting_changes_come_last_and_once_after_their_prerequisites() {
        var wanted = List.of(DayEvent.REMOVE_NODE, DayEvent.KILL, DayEvent.REMOVE_NODE, DayEvent.KILL);

        assertThat(DayEvent.schedule(wanted, new Random(1)))
                .containsExactly(DayEvent.KILL, DayEvent.KILL, DayEvent.ADD_NODE, DayEvent.REMOVE_NODE);
    }

    @Test
    void an_upgrade_comes_first_and_once_and_keeps_the_seeds_order_of_the_other_events() {
        var others = List.of(DayEvent.ADD_NODE, DayEvent.KILL, DayEvent.HANG, DayEvent.DRAIN, DayEvent.CRASH);
        var wanted = new ArrayList<>(others);
        wanted.addAll(2, List.of(DayEvent.UPGRADE, DayEvent.UPGRADE));
        var expected = new ArrayList<>(List.of(DayEvent.UPGRADE, DayEvent.FINISH_UPGRADE));
        expected.addAll(DayEvent.schedule(others, new Random(1)));

        assertThat(DayEvent.schedule(wanted, new Random(1))).isEqualTo(expected);
    }

    @Test
    void every_role_of_a_day_has_its_own_name_and_survives_the_way_to_its_process() {
        var roles = DayWorkload.morning(whole(1));

        assertThat(roles).extracting(ClientRole::name).doesNotHaveDuplicates();
        assertThat(roles)
                .allSatisfy(role -> assertThat(ClientRole.parse(role.toLine())).isEqualTo(role));
    }
}
