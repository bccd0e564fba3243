// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.World;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SimulationRunTest {
    private static final long FAULT_NANOS = 5 * RunPlan.SECOND;
    private static final RunOptions SMALL_RAFT = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .withNodes(3)
            .withProducers(1)
            .withConsumers(1);

    @ParameterizedTest
    @EnumSource(ReplicationMode.class)
    @Tag("long")
    void the_same_seed_is_the_same_run(ReplicationMode mode) {
        assertRepeats(RunOptions.of(Optional.of(mode), FAULT_NANOS));
    }

    @ParameterizedTest
    @EnumSource(ReplicationMode.class)
    void the_same_seed_is_the_same_run_under_a_light_load(ReplicationMode mode) {
        assertRepeats(RunOptions.of(Optional.of(mode), FAULT_NANOS).with(Fault.LIGHT_LOAD));
    }

    private static void assertRepeats(RunOptions options) {
        var first = SimulationRun.of(11, options);
        var second = SimulationRun.of(11, options);
        var other = SimulationRun.of(12, options);
        assertThat(second.traceHash()).isEqualTo(first.traceHash());
        assertThat(second.figures()).isEqualTo(first.figures());
        assertThat(second.summary()).isEqualTo(first.summary());
        assertThat(other.traceHash()).isNotEqualTo(first.traceHash());
    }

    @ParameterizedTest
    @EnumSource(ReplicationMode.class)
    @Tag("long")
    void a_few_seeds_of_each_mode_violate_no_guarantee(ReplicationMode mode) {
        for (long seed = 1; seed <= 10; seed++) {
            var result = SimulationRun.of(seed, RunOptions.of(Optional.of(mode), FAULT_NANOS));
            assertThat(result.violations()).as("seed " + seed).isEmpty();
        }
    }

    /// Faults have hidden where damage reaches below the start of the other replicas' logs.
    @Test
    @Tag("long")
    void damage_is_repaired_while_retention_deletes_and_power_fails() {
        var options = SeedSearch.only(
                SMALL_RAFT, Fault.ROT, Fault.ROT_LIVE, Fault.STAY_AWAY, Fault.POWER_CUT, Fault.OTHER_FILES);
        SeedSearch.assertPassUntilMet(
                options, 3, Situation.DAMAGE_MENDED_IN_PLACE, Situation.LOG_DELETED, Situation.RE_SEEDED);
    }

    /// Retention has waiting messages written once more, and a leader may do so just before it loses the lead.
    @Test
    @Tag("long")
    void waiting_messages_are_delivered_once_although_changing_leaders_copy_them() {
        var options = SeedSearch.only(SMALL_RAFT, Fault.PROMOTE, Fault.PAUSE, Fault.OTHER_FILES);
        SeedSearch.assertPassUntilMet(options, 1, Situation.DELAYED_MESSAGE_COPIED, Situation.TRANSFERRED);
    }

    @Test
    void taking_one_class_of_fault_away_keeps_the_rest_of_the_plan() {
        var world = new World(5);
        var choice = RunOptions.of(Optional.of(ReplicationMode.SYNC), FAULT_NANOS);
        var one = RunPlan.draw(world, choice);
        var two = RunPlan.draw(new World(5), choice);
        assertThat(one).isEqualTo(two);
        assertThat(one.nodes()).isBetween(2, 3);
        var missing = one.faults().iterator().next();
        var less = RunPlan.draw(new World(5), choice.without(missing));
        assertThat(less.faults())
                .isEqualTo(
                        one.faults().stream().filter(fault -> fault != missing).collect(Collectors.toSet()));
        assertThat(less.nodes()).isEqualTo(one.nodes());
    }

    @Test
    void seeds_have_clusters_of_many_sizes_and_most_have_three_nodes() {
        var choice = RunOptions.of(Optional.of(ReplicationMode.RAFT), FAULT_NANOS);
        var sizes = LongStream.range(0, 1_000)
                .mapToObj(seed -> RunPlan.draw(new World(seed), choice).nodes())
                .collect(Collectors.groupingBy(nodes -> nodes, TreeMap::new, Collectors.counting()));
        assertThat(sizes).containsOnlyKeys(3, 4, 5, 6, 7, 9);
        assertThat(sizes.get(3)).isGreaterThan(500L);
    }

    @Test
    void a_third_of_the_seeds_are_general_runs_of_the_default_cluster_and_most_of_those_have_few_kinds_of_faults() {
        var choice = RunOptions.of(Optional.empty(), FAULT_NANOS);

        var plans = LongStream.range(0, 3_000)
                .mapToObj(seed -> RunPlan.draw(new World(seed), choice))
                .filter(plan -> plan.mode() == ReplicationMode.RAFT && plan.flush() == FlushMode.SYNC)
                .filter(plan -> plan.nodes() == 3 && plan.shards() == 3)
                .filter(plan -> ScenarioRun.scenario(plan.faults()).isEmpty()
                        && !plan.faults().contains(Fault.MIRROR))
                .toList();

        assertThat(plans).hasSizeGreaterThan(1_000);
        assertThat(plans)
                .filteredOn(plan ->
                        plan.faults().contains(Fault.FOCUSED) || plan.faults().contains(Fault.AIMED))
                .hasSizeGreaterThan(plans.size() / 2);
    }

    @Test
    void another_number_of_nodes_keeps_the_rest_of_the_plan() {
        var choice = RunOptions.of(Optional.of(ReplicationMode.RAFT), FAULT_NANOS);
        var drawn = RunPlan.draw(new World(5), choice.withNodes(3));
        var larger = RunPlan.draw(new World(5), choice.withNodes(7));
        assertThat(larger.nodes()).isEqualTo(7);
        assertThat(larger).usingRecursiveComparison().ignoringFields("nodes").isEqualTo(drawn);
    }

    @Test
    void every_seed_has_the_faults_that_are_asked_for_and_others_as_before() {
        var choice =
                RunOptions.of(Optional.of(ReplicationMode.RAFT), FAULT_NANOS).with(Fault.CHANGE_VOTERS);
        var faults = LongStream.range(0, 100)
                .mapToObj(seed -> RunPlan.draw(new World(seed), choice).faults())
                .toList();
        assertThat(faults).allMatch(some -> some.contains(Fault.CHANGE_VOTERS) && !some.contains(Fault.UPGRADE));
        assertThat(faults).anyMatch(some -> some.contains(Fault.KILL)).anyMatch(some -> !some.contains(Fault.KILL));
        assertThat(Shrinker.options(choice)).contains("--with CHANGE_VOTERS");
    }
}
