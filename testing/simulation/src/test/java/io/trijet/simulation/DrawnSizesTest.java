// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tunable;
import io.trijet.world.World;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DrawnSizesTest {
    private static final Tunable RING = new Tunable("ring", 1024, 2);
    private static final NodeId NODE = new NodeId("n0");

    private static List<DrawnSizes> seeds(Fault fault, String... only) {
        return IntStream.range(0, 200)
                .mapToObj(seed -> new DrawnSizes(new World(seed), Set.of(fault), Set.of(only)))
                .toList();
    }

    private static List<Integer> values(List<DrawnSizes> seeds, NodeId node) {
        return seeds.stream().map(sizes -> sizes.tuning(node).get(RING)).toList();
    }

    @Test
    void seeds_draw_the_minimum_the_standard_and_values_in_between() {
        assertThat(values(seeds(Fault.SMALL_SIZES), NODE))
                .contains(2, 3, 1024)
                .anyMatch(value -> value > 100 && value < 1024)
                .allMatch(value -> value >= 2 && value <= 1024);
    }

    @Test
    void a_pull_limit_is_raised_within_its_range() {
        assertThat(seeds(Fault.SMALL_SIZES))
                .map(sizes -> sizes.raised(NODE, Limit.MAX_PULL_MESSAGES))
                .contains(32, 64)
                .anyMatch(value -> value > 200)
                .allMatch(value -> value >= 32 && value <= 1024);
    }

    @Test
    void nodes_can_differ() {
        var seeds = seeds(Fault.SMALL_SIZES);

        assertThat(values(seeds, NODE)).isNotEqualTo(values(seeds, new NodeId("n1")));
    }

    @Test
    void a_size_does_not_depend_on_which_others_are_drawn() {
        var seeds = seeds(Fault.SMALL_SIZES);
        seeds.forEach(sizes -> sizes.size(NODE, "cache", 1, 100));

        assertThat(values(seeds, NODE)).isEqualTo(values(seeds(Fault.SMALL_SIZES, "ring"), NODE));
    }

    @Test
    void an_excluded_size_has_its_standard_value() {
        assertThat(values(seeds(Fault.LOW_LIMITS), NODE)).containsOnly(1024);
        assertThat(values(seeds(Fault.SMALL_SIZES, "cache"), NODE)).containsOnly(1024);
    }

    @Test
    void slow_work_keeps_the_step_of_a_digest_whole() {
        var step = new Tunable("ContentDigest.STEP_BYTES", 1024, 1);
        var slowSeeds = IntStream.range(0, 200)
                .mapToObj(seed -> new DrawnSizes(new World(seed), Set.of(Fault.SMALL_SIZES, Fault.SLOW_WORK), Set.of()))
                .toList();

        assertThat(slowSeeds).map(sizes -> sizes.tuning(NODE).get(step)).containsOnly(1024);
        assertThat(values(slowSeeds, NODE)).contains(2);
        assertThat(seeds(Fault.SMALL_SIZES))
                .map(sizes -> sizes.tuning(NODE).get(step))
                .contains(1);
    }

    @Test
    void only_reduced_sizes_are_recorded() {
        for (var sizes : seeds(Fault.LOW_LIMITS)) {
            boolean isReduced = sizes.limit(NODE, "limit", 1, 100) < 100;

            assertThat(sizes.reduced().containsKey("limit")).isEqualTo(isReduced);
        }
    }
}
