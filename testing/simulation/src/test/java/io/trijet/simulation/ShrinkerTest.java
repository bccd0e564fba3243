// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ShrinkerTest {
    private static final long SEED = 3;

    private final RunOptions whole = RunOptions.of(Optional.of(ReplicationMode.RAFT), 15 * RunPlan.SECOND)
            .with(Fault.KILL);
    private final Fault cause = plan(whole).faults().iterator().next();
    private final List<String> progress = new ArrayList<>();

    /// What needs one class of fault and four seconds of it is shrunk to just that.
    @Test
    void shrinking_keeps_only_the_faults_and_load_needed_for_the_same_violation() {
        var smallest = shrink(choice -> needsCause(choice) ? List.of("lost") : List.of());
        assertThat(plan(smallest).faults()).containsExactly(cause);
        assertThat(smallest.faultNanos()).isEqualTo(4 * RunPlan.SECOND);
        assertThat(plan(smallest).load().producers()).isEqualTo(1);
        assertThat(plan(smallest).load().consumers()).isEqualTo(1);
        assertThat(Shrinker.options(smallest)).contains("--mode raft", "--fault-seconds 4");
        assertThat(progress).isNotEmpty();
    }

    @Test
    void a_failure_that_needs_five_nodes_is_left_with_five() {
        var large = whole.withNodes(9);
        var smallest = new Shrinker(
                        SEED,
                        large,
                        result(_ -> List.of("lost"), large),
                        choice -> result(smaller -> plan(smaller).nodes() < 5 ? List.of() : List.of("lost"), choice),
                        progress::add)
                .shrink();
        assertThat(plan(smallest).nodes()).isEqualTo(5);
        assertThat(Shrinker.options(smallest)).contains("--nodes 5");
    }

    @Test
    void a_run_that_fails_in_another_way_is_not_taken_for_the_same() {
        var smallest = shrink(choice -> choice.equals(whole) ? List.of("lost") : List.of("another"));
        assertThat(smallest).isEqualTo(whole);
    }

    @Test
    void only_the_sizes_that_a_failure_needs_stay_reduced() {
        var smallest =
                new Shrinker(SEED, whole, needingSizes(whole), ShrinkerTest::needingSizes, progress::add).shrink();

        assertThat(Shrinker.options(smallest)).contains("--only-sizes b,e");
    }

    /// A run that reduces six sizes, and fails if two particular ones are among them.
    private static RunResult needingSizes(RunOptions choice) {
        var sizes = new TreeMap<String, SortedMap<NodeId, Long>>();
        for (var name : List.of("a", "b", "c", "d", "e", "f")) sizes.put(name, new TreeMap<>());
        if (!choice.onlySizes().isEmpty()) sizes.keySet().retainAll(choice.onlySizes());
        List<Violation> violations =
                sizes.containsKey("b") && sizes.containsKey("e") ? List.of(new Violation("lost", "")) : List.of();
        return new RunResult(
                SEED, plan(choice), violations, Optional.empty(), new Situations(), 0, RunFigures.NONE, sizes);
    }

    private boolean needsCause(RunOptions choice) {
        return plan(choice).faults().contains(cause) && choice.faultNanos() >= 4 * RunPlan.SECOND;
    }

    private interface Promise {
        List<String> brokenBy(RunOptions choice);
    }

    private RunOptions shrink(Promise promise) {
        return new Shrinker(SEED, whole, result(promise, whole), choice -> result(promise, choice), progress::add)
                .shrink();
    }

    private static RunResult result(Promise promise, RunOptions choice) {
        var violations = promise.brokenBy(choice).stream()
                .map(check -> new Violation(check, "as told"))
                .toList();
        return new RunResult(
                SEED, plan(choice), violations, Optional.empty(), new Situations(), 0, RunFigures.NONE, Map.of());
    }

    private static RunPlan plan(RunOptions choice) {
        return RunPlan.draw(new World(SEED), choice);
    }
}
