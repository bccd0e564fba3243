// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.trial.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class ScenariosTest {
    @Test
    void the_same_seed_draws_the_same_scenario() {
        assertThat(RandomScenario.draw("random-7", new Random(7)))
                .isEqualTo(RandomScenario.draw("random-7", new Random(7)));
    }

    @Test
    void seeds_draw_different_scenarios() {
        var drawn = new HashSet<List<Step>>();
        for (int seed = 0; seed < 20; seed++)
            drawn.add(RandomScenario.draw("random", new Random(seed)).steps());

        assertThat(drawn).hasSize(20);
    }

    @Test
    void a_fault_that_destroys_a_replica_starts_in_a_settled_cluster_and_no_other_follows_it() {
        for (int seed = 0; seed < 500; seed++) {
            var steps = RandomScenario.draw("random", new Random(seed)).steps();
            var broken = new ArrayList<Step.Inject>();
            boolean isSettled = true;
            for (var step : steps) {
                switch (step) {
                    case Step.Inject strike -> {
                        if (strike.kind().destroysReplica())
                            assertThat(isSettled).isTrue();
                        assertThat(broken).noneMatch(earlier -> earlier.kind().destroysReplica());
                        broken.add(strike);
                        isSettled = false;
                    }
                    case Step.Heal _ -> broken.clear();
                    case Step.Settle _ -> isSettled = broken.isEmpty();
                    case Step.Hold _,
                            Step.Endure _,
                            Step.CreateTopic _,
                            Step.Promote _,
                            Step.Recover _,
                            Step.Roll _,
                            Step.Repeat _ -> {}
                }
            }
            assertThat(broken).isEmpty();
        }
    }

    @Test
    void two_concurrent_faults_are_one_network_fault_and_one_node_fault() {
        int pairs = 0;
        for (int seed = 0; seed < 500; seed++) {
            var broken = new ArrayList<Step.Inject>();
            for (var step : RandomScenario.draw("random", new Random(seed)).steps()) {
                if (step instanceof Step.Heal) broken.clear();
                if (step instanceof Step.Inject strike) broken.add(strike);
                if (broken.size() < 2) continue;
                pairs++;
                assertThat(broken).hasSize(2);
                assertThat(broken.getFirst().kind().isNetworkFault())
                        .as(broken.toString())
                        .isNotEqualTo(broken.getLast().kind().isNetworkFault());
            }
        }
        assertThat(pairs).isPositive();
    }

    @Test
    void names_are_unique_and_every_mode_has_scenarios() {
        var all = Catalogue.all();

        assertThat(all.stream().map(Scenario::name)).doesNotHaveDuplicates();
        for (var mode : List.of(ClusterMode.RAFT, ClusterMode.SYNC, ClusterMode.ASYNC))
            assertThat(all).anyMatch(scenario -> scenario.modes().contains(mode));
    }

    @Test
    void programs_find_the_fields_of_the_first_version() {
        var fields = JsonMapper.builder().build().valueToTree(Catalogue.quick());

        assertThat(fields.propertyNames()).contains("name", "rows", "expected", "modes", "steps", "mayMiss");
        assertThat(fields.get("rows").isString()).isTrue();
    }

    @Test
    void every_scenario_ends_with_a_heal_or_a_rolling_restart() {
        for (var scenario : Catalogue.all()) {
            var last = scenario.steps().getLast();
            assertThat(last instanceof Step.Heal || last instanceof Step.Roll)
                    .as(scenario.name())
                    .isTrue();
        }
    }
}
