// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NestedMapTest {
    private static final NestedMap<Integer, Integer> EMPTY =
            NestedMap.empty(new SizedMap.Sizer<Integer, Integer>((_, _) -> 7, value -> value));

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_nested_map_behaves_like_a_flat_map_and_its_size_depends_only_on_its_content(int seed) {
        var random = new Random(seed);
        var map = EMPTY;
        var model = new TreeSet<>(
                Comparator.comparing(NestedMap.Element<Integer, Integer>::name).thenComparing(NestedMap.Element::key));
        for (int step = 0; step < 200; step++) {
            var name = "group-" + random.nextInt(4);
            int key = random.nextInt(10);
            var element = new NestedMap.Element<>(name, key, step);
            model.remove(element);
            switch (random.nextInt(12)) {
                case 0 -> {
                    map = map.without(name);
                    model.removeIf(each -> each.name().equals(name));
                }
                case 1 -> {
                    map = map.withoutRange(key, key + 4);
                    model.removeIf(each -> each.key() >= key && each.key() < key + 4);
                }
                case 2, 3, 4 -> map = map.without(name, key);
                default -> {
                    map = map.with(name, key, step);
                    model.add(element);
                }
            }
            var found = new ArrayList<NestedMap.Element<Integer, Integer>>();
            map.elements().forEachRemaining(found::add);
            assertThat(found).isEqualTo(List.copyOf(model)).hasSize(map.size());
            var rebuilt = EMPTY;
            for (var each : model) rebuilt = rebuilt.with(each.name(), each.key(), each.value());
            assertThat(map.bytes()).isEqualTo(rebuilt.bytes());
        }
    }
}
