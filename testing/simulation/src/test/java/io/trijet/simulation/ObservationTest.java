// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.LogGrowth;
import io.trijet.world.World;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checking a cluster does not change what it does.
final class ObservationTest {
    @Test
    @Tag("long")
    void a_run_has_the_same_trace_however_often_it_is_checked() {
        var options = RunOptions.of(Optional.of(ReplicationMode.RAFT), 4 * RunPlan.SECOND)
                .with(Fault.LIGHT_LOAD)
                .with(Fault.KILL)
                .with(Fault.CHANGE_VOTERS)
                .with(Fault.ZONES);
        var world = new World(1);
        var run = new SimulationRun(world, RunPlan.draw(world, options));
        checkOften(run.cluster());

        var checked = run.run(_ -> {});

        assertThat(checked.violations()).isEmpty();
        assertThat(checked.traceHash()).isEqualTo(SimulationRun.of(1, options).traceHash());
    }

    @Test
    void a_node_that_is_checked_still_refreshes_its_view_only_twice_a_second() {
        var scene = Scene.of(ReplicationMode.RAFT, 3, 1, 16 * 1024);
        var node = scene.member(0).broker().orElseThrow();
        var views = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var member : scene.cluster().members()) member.replicas().readsPublished(false);
        checkOften(scene.cluster());
        scene.cluster()
                .world()
                .observe(RunPlan.MILLI, () -> node.view(SimulatedCluster.SHARD).ifPresent(views::add));

        scene.pass(2_000);

        assertThat(views).hasSizeBetween(4, 5);
    }

    private static void checkOften(SimulatedCluster cluster) {
        var invariants = new InvariantWatcher(cluster, new LogGrowth(), () -> false, _ -> {});
        var convergence = new Convergence(cluster);
        invariants.start();
        new TwoZoneWatcher(cluster, _ -> {}).start();
        new RecoveryWatcher(cluster).start();
        cluster.world().observe(3 * RunPlan.MILLI, () -> {
            invariants.poll();
            if (cluster.isHealthy() && convergence.logsEndTogether()) convergence.checkStates(_ -> {});
        });
    }
}
