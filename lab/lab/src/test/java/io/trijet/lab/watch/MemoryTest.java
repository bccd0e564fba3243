// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.lab.watch.ClusterEvent.Draft;
import io.trijet.lab.watch.ClusterEvent.Kind;
import io.trijet.lab.watch.Samples.Sample;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemoryTest {
    private final ArrayList<ClusterEvent> heard = new ArrayList<>();
    private final EventLog eventLog = new EventLog(5, heard::add);

    private void happen(int times) {
        for (int i = 0; i < times; i++) eventLog.add(Draft.ofNode(i, Kind.STEPPED_DOWN, "n0", "n0 did."));
    }

    @Test
    void event_ids_increase_and_a_query_returns_the_events_after_an_id() {
        happen(3);
        assertThat(heard).extracting(ClusterEvent::id).containsExactly(5_001L, 5_002L, 5_003L);
        var after = eventLog.after(5_001);
        assertThat(after.happenings()).extracting(ClusterEvent::id).containsExactly(5_002L, 5_003L);
        assertThat(after.isWhole()).isTrue();
        assertThat(eventLog.after(0).happenings()).hasSize(3);
        assertThat(eventLog.after(0).isWhole()).isTrue();
    }

    @Test
    void a_query_for_evicted_events_is_marked_as_incomplete() {
        happen(EventLog.KEPT);
        assertThat(eventLog.after(5_000).isWhole()).isTrue();
        happen(1);
        var after = eventLog.after(5_000);
        assertThat(after.isWhole()).isFalse();
        assertThat(after.oldestId()).isEqualTo(5_002);
        assertThat(after.happenings()).hasSize(EventLog.KEPT);
    }

    @Test
    void a_query_with_an_id_from_an_earlier_lab_run_is_marked_as_incomplete() {
        happen(1);
        assertThat(eventLog.after(17).isWhole()).isFalse();
        assertThat(eventLog.after(17).happenings()).hasSize(1);
    }

    @Test
    void only_the_last_ten_minutes_of_samples_are_kept() {
        var samples = new Samples();
        for (int i = 0; i <= Samples.KEPT; i++) samples.add(new Sample(i, 0, 0, null, null, Map.of()));
        assertThat(samples.all()).hasSize(Samples.KEPT);
        assertThat(samples.all().getFirst().atMillis()).isEqualTo(1);
        assertThat(samples.last().orElseThrow().atMillis()).isEqualTo(Samples.KEPT);
    }

    @Test
    void enum_values_are_written_as_the_api_contract_spells_them() {
        happen(1);
        assertThat(AnswerJson.text(heard.getFirst()))
                .contains("\"kind\":\"stepped-down\"")
                .contains("\"term\":null");
        assertThat(AnswerJson.text(new State.Verdict(State.Level.HEALTHY, "x"))).contains("\"level\":\"healthy\"");
    }
}
