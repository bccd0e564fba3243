// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private final EventLog log = new EventLog(new VirtualClock(new World(1)));

    @Test
    void it_keeps_the_newest_events_and_the_beginning_of_each() {
        for (int i = 0; i <= EventLog.MAX_EVENTS; i++)
            log.add(EventLog.Kind.GROUP, "x".repeat(EventLog.MAX_CHARS + 1), "ann");

        assertThat(log.after(0)).hasSize(EventLog.MAX_EVENTS).first().satisfies(event -> {
            assertThat(event.number()).isEqualTo(2);
            assertThat(event.text()).hasSize(EventLog.MAX_CHARS);
        });
        assertThat(log.after(EventLog.MAX_EVENTS)).hasSize(1);
    }
}
