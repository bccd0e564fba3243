// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PersistentMapTest {
    private static PersistentMap<Integer, Integer> upTo(int end) {
        var map = PersistentMap.<Integer, Integer>empty();
        for (int key = 0; key < end; key++) map = map.with(key, -key);
        return map;
    }

    /// Many changes drawn from a seed, each held against the same one to a `TreeMap`.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void a_persistent_map_behaves_like_a_tree_map(int seed) {
        var chance = new Random(seed);
        var expected = new TreeMap<Integer, Integer>();
        var map = PersistentMap.<Integer, Integer>empty();
        for (int step = 0; step < 3000; step++) {
            int key = chance.nextInt(200);
            switch (chance.nextInt(8)) {
                case 0, 1 -> {
                    expected.remove(key);
                    map = map.without(key);
                }
                case 2 -> {
                    int end = key + chance.nextInt(20);
                    expected.subMap(key, end).clear();
                    map = map.withoutRange(key, end);
                }
                case 3 -> {
                    int end = key + chance.nextInt(100);
                    assertThat(map.subMap(key, end)).isEqualTo(expected.subMap(key, end));
                    assertThat(map.valuesBetween(key, end))
                            .isEqualTo(new ArrayList<>(expected.subMap(key, end).values()));
                    assertThat(map.headMap(key)).isEqualTo(expected.headMap(key));
                    assertThat(map.tailMap(key)).isEqualTo(expected.tailMap(key));
                }
                default -> {
                    expected.put(key, step);
                    map = map.with(key, step);
                }
            }
            assertThat(map.get(key)).isEqualTo(expected.get(key));
            assertThat(map.ceilingKey(key)).isEqualTo(expected.ceilingKey(key));
            assertThat(map).hasSize(expected.size());
        }
        assertThat(new ArrayList<>(map.entrySet())).isEqualTo(new ArrayList<>(expected.entrySet()));
        assertThat(map).isEqualTo(PersistentMap.copyOf(expected));
        assertThat(map.firstKey()).isEqualTo(expected.firstKey());
        assertThat(map.lastKey()).isEqualTo(expected.lastKey());
    }

    @Test
    void an_update_leaves_the_previous_version_of_the_map_unchanged() {
        var before = upTo(100);
        var after = before.with(50, 7).without(3).withoutRange(80, 200);

        assertThat(before).isEqualTo(upTo(100));
        assertThat(after).hasSize(79).containsEntry(50, 7).doesNotContainKey(3);
    }

    /// Comparisons are the work: in a tree that is not balanced they grow with its size.
    @Test
    void a_lookup_takes_a_logarithmic_number_of_comparisons() {
        var keys = new ArrayList<Counted>();
        var map = PersistentMap.<Counted, Integer>empty();
        for (int number = 0; number < 20_000; number++) {
            keys.add(new Counted(number));
            map = map.with(keys.get(number), number);
        }
        map = map.withoutRange(keys.get(100), keys.get(9_000));
        for (int number = 9_000; number < 20_000; number++) {
            keys.get(number).comparisons = 0;
            assertThat(map.get(keys.get(number))).isEqualTo(number);
            assertThat(keys.get(number).comparisons).isLessThan(30);
        }
    }

    private static final class Counted implements Comparable<Counted> {
        final int number;
        int comparisons;

        Counted(int number) {
            this.number = number;
        }

        @Override
        public int compareTo(Counted other) {
            comparisons++;
            return Integer.compare(number, other.number);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Counted counted && counted.number == number;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }

    @Test
    void an_empty_map_has_no_first_and_no_last_key() {
        var empty = PersistentMap.<String, String>empty();

        assertThat(empty.withoutRange("a", "b")).isSameAs(empty).isEmpty();
        assertThatThrownBy(empty::firstKey).isInstanceOf(NoSuchElementException.class);
        assertThatThrownBy(empty::lastKey).isInstanceOf(NoSuchElementException.class);
    }

    @Test
    void a_persistent_map_equals_and_hashes_like_any_map_with_the_same_entries() {
        var map = PersistentMap.<String, Integer>empty().with("b", 2).with("a", 7);
        assertThat(map).isEqualTo(Map.of("a", 7, "b", 2)).hasSameHashCodeAs(Map.of("a", 7, "b", 2));
    }
}
