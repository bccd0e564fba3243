// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.world.SimulatedLane;
import io.trijet.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SeedRunnerTest {
    private static final RunOptions BRIEF = RunOptions.of(Optional.of(ReplicationMode.RAFT), 2 * RunPlan.SECOND)
            .with(Fault.LIGHT_LOAD)
            .withNodes(3);
    private static final Duration PATIENT = Duration.ofMinutes(10);

    @Test
    @Tag("long")
    void seeds_that_run_at_once_have_the_same_traces_as_alone() {
        try (var runner = new SeedRunner(LongStream.rangeClosed(1, 3), BRIEF, 3)) {
            for (var result : List.of(runner.next(), runner.next(), runner.next())) {
                assertThat(result.violations()).isEmpty();
                assertThat(result.traceHash())
                        .isEqualTo(SimulationRun.of(result.seed(), BRIEF).traceHash());
            }
        }
    }

    @Test
    void results_come_in_the_order_of_the_seeds_although_the_second_ends_first() {
        var lastBegan = new CompletableFuture<Boolean>();
        try (var runner = runner(PATIENT, world -> {
            if (world.seed() == 1) lastBegan.join();
            if (world.seed() == 3) lastBegan.complete(true);
        })) {
            assertThat(List.of(runner.next(), runner.next(), runner.next()))
                    .extracting(RunResult::seed)
                    .containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void a_seed_that_throws_or_exhausts_memory_fails_alone() {
        try (var runner = runner(PATIENT, world -> {
            if (world.seed() == 1) throw new StackOverflowError();
            if (world.seed() == 2) throw new OutOfMemoryError();
        })) {
            assertFailed(runner.next(), 1, "StackOverflowError");
            assertFailed(runner.next(), 2, "fits the heap");
            assertThat(runner.next().violations()).isEmpty();
        }
    }

    @Test
    void a_seed_whose_tasks_loop_without_time_passing_fails() {
        try (var runner = runner(PATIENT, world -> {
            world.limitTasksPerSecond(100);
            if (world.seed() == 1) postForever(new SimulatedLane(world));
            else scheduleForever(world, world.seed() == 2 ? 1 : 20 * RunPlan.MILLI);
            world.runFor(10 * RunPlan.SECOND);
        })) {
            assertFailed(runner.next(), 1, "livelock");
            assertFailed(runner.next(), 2, "livelock");
            assertThat(runner.next().violations()).isEmpty();
        }
    }

    @Test
    void a_seed_that_spins_within_one_event_fails() {
        try (var runner = runner(Duration.ZERO, _ -> {
            while (!Thread.currentThread().isInterrupted()) Thread.onSpinWait();
        })) {
            assertFailed(runner.next(), 1, SeedRunner.HANG);
        }
    }

    @Test
    void fewer_than_one_thread_is_wrong_usage() {
        assertThat(SimCommand.run(List.of("--threads", "0"))).isEqualTo(new SimCommand(2, ""));
    }

    private static void postForever(SimulatedLane lane) {
        lane.post(() -> postForever(lane));
    }

    private static void scheduleForever(World world, long nanos) {
        world.after(nanos, () -> scheduleForever(world, nanos));
    }

    private static void assertFailed(RunResult result, long seed, String text) {
        assertThat(result.seed()).isEqualTo(seed);
        assertThat(result.violations()).singleElement().asString().contains(text);
    }

    private static SeedRunner runner(Duration maxCpuPerEvent, Consumer<World> run) {
        SeedRunner.Simulation simulation = (world, plan, _) -> {
            run.accept(world);
            return new RunResult(
                    world.seed(), plan, List.of(), Optional.empty(), new Situations(), 0, RunFigures.NONE, Map.of());
        };
        return new SeedRunner(LongStream.rangeClosed(1, 3), BRIEF, 2, simulation, maxCpuPerEvent);
    }
}
