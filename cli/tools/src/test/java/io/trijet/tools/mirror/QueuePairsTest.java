// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

final class QueuePairsTest {
    private static List<MessageQueue> queues(int count, String... brokers) {
        var queues = new ArrayList<MessageQueue>();
        for (var broker : brokers) for (int i = 0; i < count; i++) queues.add(new MessageQueue("orders", broker, i));
        return queues;
    }

    @Test
    void queues_keep_their_numbers_and_brokers_their_order() {
        assertThat(QueuePairs.of(queues(2, "a", "b"), queues(2, "x", "y")))
                .containsEntry(new MessageQueue("orders", "a", 1), new MessageQueue("orders", "x", 1))
                .containsEntry(new MessageQueue("orders", "b", 0), new MessageQueue("orders", "y", 0))
                .hasSize(4);
    }

    @Test
    void fewer_queues_take_more_and_pairs_stay_when_a_topic_grows() {
        var before = QueuePairs.of(queues(4, "a", "b"), queues(2, "x"));
        assertThat(before).containsEntry(new MessageQueue("orders", "b", 3), new MessageQueue("orders", "x", 1));
        assertThat(QueuePairs.of(queues(6, "a", "b"), queues(2, "x"))).containsAllEntriesOf(before);
    }

    @Test
    void a_pattern_has_names_with_stars() {
        var pattern = NamePattern.of("orders, audit-*,*.log");
        assertThat(List.of("orders", "audit-", "audit-eu", "x.log")).allMatch(pattern::matches);
        assertThat(List.of("order", "orders2", "xlog", "")).noneMatch(pattern::matches);
        assertThat(NamePattern.of("").matches("orders")).isFalse();
        assertThat(NamePattern.of("*").matches("orders")).isTrue();
    }
}
