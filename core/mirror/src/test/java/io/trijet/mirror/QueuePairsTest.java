// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.MessageQueue;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class QueuePairsTest {
    private static SortedMap<String, Integer> queues(int count, String... brokers) {
        var queues = new TreeMap<String, Integer>();
        for (var broker : brokers) queues.put(broker, count);
        return queues;
    }

    private static String extended(
            String pairs, SortedMap<String, Integer> source, SortedMap<String, Integer> destination) {
        return QueuePairs.parse(pairs).extended(source, destination).toString();
    }

    @Test
    void queues_are_paired_by_id_and_brokers_by_order() {
        assertThat(extended("", queues(2, "a", "b", "c"), queues(2, "x", "y"))).isEqualTo("a>x:0,1;b>y:0,1;c>x:0,1");
        assertThat(QueuePairs.parse("a>x:0,1;b>y:1,0").of(new MessageQueue("orders", "b", 0)))
                .contains(new MessageQueue("orders", "y", 1));
    }

    @Test
    void pairs_stay_when_either_side_grows() {
        var before = extended("", queues(3, "b", "c"), queues(2, "y"));
        assertThat(before).isEqualTo("b>y:0,1,0;c>y:0,1,0");
        assertThat(extended(before, queues(4, "a", "b", "c"), queues(4, "x", "y")))
                .isEqualTo("a>x:0,1,2,3;b>y:0,1,0,3;c>y:0,1,0,3");
    }

    @Test
    void a_pair_waits_for_a_broker_name_that_is_not_listed_and_leaves_a_queue_that_is_gone() {
        assertThat(extended("a>x:0,1", queues(2, "a"), queues(2, "y"))).isEqualTo("a>x:0,1");
        assertThat(extended("a>x:0,1", queues(2, "a"), queues(1, "x"))).isEqualTo("a>x:0,0");
    }

    @Test
    void malformed_pairs_are_skipped() {
        assertThat(QueuePairs.parse("nonsense;a>x:0,,1;b>y:99999999999;c>z:2")).hasToString("c>z:2");
    }

    @Test
    void a_name_pattern_supports_wildcards() {
        var pattern = NamePattern.of("orders, audit-*,*.log");
        assertThat(List.of("orders", "audit-", "audit-eu", "x.log")).allMatch(pattern::matches);
        assertThat(List.of("order", "orders2", "xlog", "")).noneMatch(pattern::matches);
        assertThat(NamePattern.of("").matches("orders")).isFalse();
        assertThat(NamePattern.of("*").matches("orders")).isTrue();
    }
}
