// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.TopicConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateHistoryTest {
    private final StateHistory history = new StateHistory();

    private static StateChange topic(String name) {
        return new StateChange.TopicsPut(List.of(TopicConfig.of(name, 1, 6)));
    }

    private static List<String> topicsOf(BrokerState state) {
        return state.catalog().topics().stream().map(TopicConfig::name).toList();
    }

    @Test
    void a_change_is_in_the_safe_state_once_its_whole_record_is_safe() {
        history.apply(100, topic("A"));
        history.apply(200, topic("B"));
        history.safe(199);

        assertThat(topicsOf(history.latest())).containsExactly("A", "B");
        assertThat(topicsOf(history.safe())).containsExactly("A");
        assertThat(history.end()).isEqualTo(100);

        history.safe(200);
        assertThat(history.safe()).isSameAs(history.latest());
        assertThat(history.end()).isEqualTo(200);
    }

    @Test
    void what_is_not_safe_is_taken_back() {
        history.safe(100);
        history.apply(100, topic("A"));
        history.apply(200, topic("B"));

        history.rewind();

        assertThat(topicsOf(history.latest())).containsExactly("A");
        history.apply(180, topic("C"));
        history.safe(180);
        assertThat(topicsOf(history.safe())).containsExactly("A", "C");
    }

    @Test
    void it_begins_again_with_the_state_of_another_position() {
        history.apply(100, topic("A"));

        history.restart(50, new BrokerState().after(topic("B")));

        assertThat(topicsOf(history.latest())).containsExactly("B");
        assertThat(history.end()).isEqualTo(50);
    }
}
