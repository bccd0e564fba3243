// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.QueueSet.Slot;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyPlacementTest {
    private static final String ORIGINAL = "b=4,a=4";
    private static final List<String> SETS =
            List.of(ORIGINAL, "b=5,a=4", "b=4", "a=1", "b=2,a=6", "b=4,a=4,c=4", "c=3");
    private static final List<String> KEYS =
            IntStream.range(0, 12_000).mapToObj(i -> "order-" + i).toList();

    private static KeyPlacement placement(String current) {
        return new KeyPlacement(
                QueueSet.parse(ORIGINAL).orElseThrow(), QueueSet.parse(current).orElseThrow());
    }

    @Test
    void unchanged_queues_keep_the_modulo_of_earlier_versions() {
        for (var key : List.of("", "order-1", "order-77", "polygenelubricants", "a key with a negative hash code")) {
            int index = Math.floorMod(key.hashCode(), 8);
            assertThat(placement(ORIGINAL).place(key)).isEqualTo(new Slot(index < 4 ? "b" : "a", index % 4));
        }
    }

    @Test
    void a_key_moves_only_from_a_removed_queue_or_to_an_added_one() {
        for (var from : SETS) {
            for (var to : SETS) {
                var before = placement(from);
                var after = placement(to);
                assertThat(KEYS.subList(0, 500)).as(from + " to " + to).allMatch(key -> {
                    var was = before.place(key);
                    var is = after.place(key);
                    return was.equals(is)
                            || !after.current().contains(was)
                            || !before.current().contains(is);
                });
            }
        }
    }

    @Test
    void every_queue_gets_its_share_of_the_keys() {
        for (var set : SETS) {
            var placement = placement(set);
            int size = placement.current().size();
            var counts = KEYS.stream().collect(Collectors.groupingBy(placement::place, Collectors.counting()));
            assertThat(counts).as(set).hasSize(size).allSatisfy((slot, count) -> {
                assertThat(placement.current().contains(slot)).isTrue();
                assertThat(count * size / (double) KEYS.size()).isBetween(0.9, 1.1);
            });
        }
    }

    /// Clusters have stored messages by these results.
    @Test
    void the_function_never_changes() {
        var placed = KEYS.subList(0, 16).stream()
                .map(placement("b=2,a=6,c=4")::place)
                .map(slot -> slot.broker() + slot.queueId());
        assertThat(String.join(" ", placed.toList())).isEqualTo("b1 c2 c1 a0 c1 a4 c0 b0 b1 a3 c2 a3 a5 b1 c0 c0");
    }

    @Test
    void a_malformed_queue_set_is_rejected() {
        for (var text : List.of("", "a", "=4", "a=0", "a=-1", "a=4,", "a=99999999999"))
            assertThat(QueueSet.parse(text)).as(text).isEmpty();
    }
}
