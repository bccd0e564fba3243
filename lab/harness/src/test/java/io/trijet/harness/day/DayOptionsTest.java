// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class DayOptionsTest {
    private static List<DayEvent> events(String... words) {
        var options = new DayOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(words);
        return options.events();
    }

    @Test
    void a_whole_day_has_the_upgrade_only_if_it_has_an_earlier_commit() {
        assertThat(events()).doesNotContain(DayEvent.UPGRADE, DayEvent.FINISH_UPGRADE);
        assertThat(events("--upgrade-from", "v1")).containsAll(events()).contains(DayEvent.UPGRADE);
    }

    @Test
    void an_earlier_commit_adds_the_upgrade_to_any_selection() {
        assertThat(events("--upgrade-from", "v1", "--events", "kill")).containsExactly(DayEvent.UPGRADE, DayEvent.KILL);
        assertThat(events("--upgrade-from", "v1", "--length", "short")).contains(DayEvent.UPGRADE);
    }
}
