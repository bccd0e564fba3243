// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three shards on the one event loop of each node, on machines that are slow all the time.
final class SlowMachinesTest {
    private static final long ELECTION_NANOS = 180 * RunPlan.SECOND;
    private static final long LASTING_NANOS = 20 * RunPlan.SECOND;

    private final List<Violation> violations = new ArrayList<>();

    private SimulatedCluster cluster(World world) throws IOException {
        var plan = new RunPlan(
                ReplicationMode.RAFT,
                FlushMode.SYNC,
                3,
                3,
                64 * 1024,
                RetentionPlan.EVERYTHING,
                new BasicLoad(1, 1, 1, 64, RunPlan.MILLI, false),
                FaultIntensity.NONE,
                Set.of(),
                Set.of());
        var cluster = new SimulatedCluster(world, plan, new Situations(), violations::add);
        cluster.format();
        return cluster;
    }

    /// Within the limit there is a time in which every shard has a leader without a break.
    private void assertLedForLong(World world, SimulatedCluster cluster) {
        long[] ledSince = {Long.MAX_VALUE};
        boolean isLasting = world.runUntil(
                () -> {
                    if (!cluster.hasLeaders()) ledSince[0] = Long.MAX_VALUE;
                    else if (ledSince[0] == Long.MAX_VALUE) ledSince[0] = world.nanos();
                    return ledSince[0] != Long.MAX_VALUE && world.nanos() - ledSince[0] >= LASTING_NANOS;
                },
                ELECTION_NANOS);
        assertThat(isLasting).as("all shards have lasting leaders").isTrue();
        assertThat(violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void every_shard_gets_a_lasting_leader_though_every_fsync_takes_a_second(long seed) throws IOException {
        var world = new World(seed);
        var cluster = cluster(world);
        for (var member : cluster.members()) member.machine().disk().fsyncTakes(RunPlan.SECOND, RunPlan.SECOND);
        cluster.start();
        assertLedForLong(world, cluster);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void every_shard_gets_a_lasting_leader_though_every_pass_takes_about_a_second(long seed) throws IOException {
        var world = new World(seed);
        var cluster = cluster(world);
        cluster.start();
        for (var member : cluster.members()) slowDown(world, member, world.random("passes of " + member.id()));
        assertLedForLong(world, cluster);
    }

    private static void slowDown(World world, SimulatedMember member, RandomGenerator chance) {
        member.machine().lane(SimulatedCluster.SHARD).post(() -> {
            world.spend(chance.nextLong(700 * RunPlan.MILLI, 1_500 * RunPlan.MILLI));
            world.after(RunPlan.MILLI, () -> slowDown(world, member, chance));
        });
    }
}
