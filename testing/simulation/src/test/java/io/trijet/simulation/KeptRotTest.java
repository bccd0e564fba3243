// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageMetric;
import io.trijet.world.World;
import java.util.EnumSet;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Few seeds damage kept files, because they need a topic that is kept longer. This test picks such seeds, and runs
/// them with damage and power cuts only, until enough files were repaired: about one seed in six repairs any.
final class KeptRotTest {
    private static final int MAX_RUNS = 60;
    private static final int WANTED_REPAIRS = 4;

    private static RunOptions options(ReplicationMode mode) {
        var options = RunOptions.of(Optional.of(mode), 12 * RunPlan.SECOND).withConsumers(1);
        var crashes = EnumSet.of(Fault.POWER_CUT);
        for (var fault : Fault.values())
            options = fault.isLatent() || crashes.contains(fault) ? options.with(fault) : options.without(fault);
        return options;
    }

    private static boolean fits(long seed, RunOptions options, boolean isEverywhere) {
        var world = new World(seed);
        var plan = RunPlan.draw(world, options);
        return plan.keeping().isTopicKept()
                && !plan.keeping().isTopicSized()
                && plan.shards() == 1
                && plan.nodes() <= 3
                && plan.intensity().meanCalmNanos() < 800 * RunPlan.MILLI
                && DamagedKeptFiles.isEverywhere(world, plan) == isEverywhere;
    }

    @ParameterizedTest
    @CsvSource({"RAFT, true", "SYNC, false"})
    @Tag("long")
    void all_damage_is_repaired_and_no_message_is_lost(ReplicationMode mode, boolean isEverywhere) {
        var options = options(mode);
        var seeds = LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> fits(seed, options, isEverywhere))
                .limit(MAX_RUNS)
                .iterator();
        long repairs = 0;
        while (repairs < WANTED_REPAIRS && seeds.hasNext()) {
            var result = SimulationRun.of(seeds.nextLong(), options);
            assertThat(result.violations()).as("seed %d", result.seed()).isEmpty();
            repairs += result.situations().metrics().getOrDefault(StorageMetric.KEPT_FILES_REPAIRED.name(), 0L);
        }
        assertThat(repairs).isGreaterThanOrEqualTo(WANTED_REPAIRS);
    }
}
