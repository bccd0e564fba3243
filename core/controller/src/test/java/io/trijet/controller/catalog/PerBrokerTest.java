// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings that differ by broker name, in the one config that the log has.
class PerBrokerTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");
    private static final TopicConfig WIDE = TopicConfig.of("T", 8, 6);
    private static final TopicConfig NARROW = TopicConfig.of("T", 2, 4);

    private static BrokerState after(BrokerState state, List<StateChange> changes) {
        var changed = state;
        for (var change : changes) changed = changed.after(change);
        return changed;
    }

    private static BrokerState with(Map<String, TopicConfig> each) {
        var stored = PerBroker.join(BROKERS, new TreeMap<>(each)).orElseThrow();
        return new BrokerState().after(new StateChange.TopicsPut(List.of(stored)));
    }

    private static Map<String, TopicConfig> onEach(BrokerState state) {
        return state.catalog().topicOnEach(BROKERS, "T");
    }

    @Test
    void per_broker_topic_configs_are_read_back_unchanged() {
        var each = Map.of(
                "broker-a", WIDE, "broker-c", NARROW.withAttributes(new TreeMap<>(Map.of("message.type", "FIFO"))));

        assertThat(onEach(with(each))).isEqualTo(each);
        assertThat(with(each).catalog().topic("T")).isEqualTo(WIDE);
        assertThat(with(each).catalog().of("broker-b").topic("T")).isNull();
        assertThat(with(each).catalog().of("broker-b").topics()).isEmpty();
    }

    @Test
    void per_broker_group_configs_are_read_back_unchanged() {
        var stopped = GroupConfig.named("g")
                .with(JsonObject.builder().put("consumeEnable", false).build());
        var each = new TreeMap<>(Map.of("broker-a", GroupConfig.named("g"), "broker-b", stopped));
        var stored = PerBroker.join(BROKERS, each).orElseThrow();

        var catalog = new BrokerState()
                .after(new StateChange.GroupsPut(List.of(stored)))
                .catalog();

        assertThat(catalog.groupOnEach(BROKERS, "g")).isEqualTo(each);
    }

    @Test
    void identical_configs_on_all_brokers_are_stored_as_a_plain_config() {
        var same = new TreeMap<>(Map.of("broker-a", WIDE, "broker-b", WIDE, "broker-c", WIDE));

        assertThat(PerBroker.join(BROKERS, same)).hasValue(WIDE);
        assertThat(PerBroker.join(BROKERS, new TreeMap<String, TopicConfig>())).isEmpty();
    }

    /// A node that knows nothing of it keeps the attribute and changes the rest.
    @Test
    void a_change_by_an_older_node_counts_for_all_broker_names() {
        var state = with(Map.of("broker-a", WIDE, "broker-b", NARROW));
        var attributes =
                state.catalog().topicTable().stored().values().iterator().next().attributes();
        var changed = TopicConfig.of("T", 5, 6).withAttributes(attributes);

        var after = state.after(new StateChange.TopicsPut(List.of(changed)));

        assertThat(onEach(after).keySet()).containsExactlyElementsOf(BROKERS);
        assertThat(onEach(after).values()).containsOnly(TopicConfig.of("T", 5, 6));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{\"broker-a\":1}",
                "{\"broker-a\":{\"topicName\":\"U\"}}",
                "{\"broker-a\":{\"perm\":[]}}"
            })
    void a_malformed_per_broker_attribute_is_ignored(String text) {
        var foreign = WIDE.withAttributes(new TreeMap<>(Map.of(PerBroker.BROKERS, text)));

        var state = new BrokerState().after(new StateChange.TopicsPut(List.of(foreign)));

        assertThat(onEach(state).values()).hasSize(3).containsOnly(WIDE);
    }

    private static BrokerState withOffset(BrokerState state) {
        return state.after(new StateChange.OffsetsCommitted(List.of(new GroupOffset("g", new QueueKey("T", 0), 7))));
    }

    private static List<StateChange> deletionOn(String broker, BrokerState state) {
        return CatalogDeletions.ofTopic(state.catalog(), BROKERS, "T", new BrokerScope(List.of(broker), false));
    }

    @Test
    void deleting_a_topic_on_the_first_shard_removes_its_offsets_there_and_keeps_it_elsewhere() {
        var before = withOffset(with(Map.of("broker-a", WIDE, "broker-b", NARROW, "broker-c", WIDE)));

        var after = after(before, deletionOn("broker-a", before));

        assertThat(after.offsetCount()).isZero();
        assertThat(onEach(after)).isEqualTo(Map.of("broker-b", NARROW, "broker-c", WIDE));
        assertThat(CatalogDeletions.unfinished(after.catalog(), BROKERS)).isEmpty();
    }

    /// Whichever of its three records is the last that came to the others: the topic is on the first broker name,
    /// with its offsets, or neither is; and never gone from the others.
    @Test
    void a_deletion_interrupted_by_a_leader_crash_is_all_or_nothing() {
        var before = withOffset(with(Map.of("broker-a", WIDE, "broker-b", WIDE, "broker-c", WIDE)));
        var changes = deletionOn("broker-a", before);

        for (int came = 0; came <= changes.size(); came++) {
            var found = after(before, changes.subList(0, came));
            var settled = after(found, CatalogDeletions.unfinished(found.catalog(), BROKERS));

            boolean isDone = came >= 2;
            assertThat(settled.offsetCount()).isEqualTo(isDone ? 0 : 1);
            var stored = settled.catalog().topicTable().stored();
            assertThat(stored)
                    .isEqualTo(after(before, isDone ? changes : List.of())
                            .catalog()
                            .topicTable()
                            .stored());
            assertThat(onEach(found)).isEqualTo(onEach(settled));
        }
    }

    /// Older nodes go by the records alone: what the last one says must be all there is to know.
    @Test
    void older_nodes_reach_the_same_topic_table_from_the_last_record_of_a_deletion() {
        var before = with(Map.of("broker-a", WIDE, "broker-b", NARROW));
        var changes = deletionOn("broker-a", before);

        var after = after(before, changes);
        var old = new BrokerState().after(changes.getLast());

        assertThat(after.catalog().topicTable().stored())
                .isEqualTo(old.catalog().topicTable().stored());
    }
}
