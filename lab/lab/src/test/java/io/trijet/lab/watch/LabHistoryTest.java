// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.trijet.lab.watch.ClusterEvent.Kind;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LabHistoryTest {
    private final EventLog eventLog = new EventLog(1, _ -> {});
    private final LabHistory history = new LabHistory(new Failovers(), eventLog);

    private static State.Fault fault(String id, String text) {
        return new State.Fault(id, "delay", "n0", null, Map.of(), 1_000, text);
    }

    @Test
    void healing_one_of_two_faults_reports_only_that_fault() {
        var slow = fault("1", "n0 is heard late");
        history.injected(slow);
        history.injected(fault("2", "n0 has a slow disk"));
        history.healed(slow);
        assertThat(eventLog.after(0).happenings())
                .extracting(ClusterEvent::kind, ClusterEvent::fault)
                .containsExactly(tuple(Kind.FAULT, "1"), tuple(Kind.FAULT, "2"), tuple(Kind.HEALED, "1"));
    }
}
