// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import static io.trijet.environment.Job.Next.DONE;
import static io.trijet.environment.Job.Next.MORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JobTest {
    private static final long LOAD_NANOS = 10_000_000;

    private final World world = new World(1);
    private final SimulatedLane lane = new SimulatedLane(world);
    private final Scope scope = Scope.on(lane);
    private final List<Long> loads = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();
    private boolean isCached;
    private int stepCount;

    private void onLane(Runnable task) {
        lane.post(task);
        world.runFor(LOAD_NANOS / 10);
    }

    private Job job(Job.Step step) {
        jobs.add(Job.in(scope, "counting", ReadPriority.BACKGROUND, () -> {
            stepCount++;
            return step.run();
        }));
        return jobs.getLast();
    }

    private String read() {
        if (isCached) return "data";
        throw CachedReads.miss((_, aheadBytes, caller, loaded) -> {
            loads.add(aheadBytes);
            world.after(LOAD_NANOS, () -> {
                isCached = true;
                caller.post(loaded);
            });
        });
    }

    private Job coldJob() {
        return job(() -> {
            CachedReads.attempt(this::read);
            return DONE;
        });
    }

    @Test
    void a_job_repeats_its_step_in_separate_tasks_until_it_is_done() {
        var job = job(() -> stepCount < 3 ? MORE : DONE);
        onLane(() -> {
            job.run();
            assertThat(stepCount).isOne();
            assertThat(job.isActive()).isTrue();
        });
        assertThat(stepCount).isEqualTo(3);
        assertThat(job.isActive()).isFalse();
    }

    @Test
    void a_cold_step_is_loaded_and_repeated_once_however_often_the_job_is_woken() {
        var job = coldJob().readingAhead(() -> 4096);
        onLane(job::run);
        onLane(job::run);
        onLane(job::wake);
        world.runFor(2 * LOAD_NANOS);
        assertThat(loads).containsExactly(4096L);
        assertThat(stepCount).isEqualTo(2);
    }

    @Test
    void cold_reads_outside_a_step_share_one_load_and_do_not_delay_cached_ones() {
        var job = job(() -> DONE);

        onLane(() -> {
            assertThat(job.readOrLoad(this::read)).isEmpty();
            assertThat(job.readOrLoad(this::read)).isEmpty();
            assertThat(job.readOrLoad(() -> "cached")).contains("cached");
            assertThat(job.isWaiting()).isTrue();
        });
        assertThat(stepCount).isZero();
        world.runFor(2 * LOAD_NANOS);

        assertThat(loads).hasSize(1);
        assertThat(stepCount).isOne();
    }

    @Test
    void a_step_that_starts_a_load_itself_is_repeated_only_after_it() {
        var job = job(() -> jobs.getLast().readOrLoad(this::read).isPresent() ? DONE : MORE);

        onLane(job::run);
        world.runFor(2 * LOAD_NANOS);

        assertThat(loads).hasSize(1);
        assertThat(stepCount).isEqualTo(2);
    }

    @Test
    void a_load_that_ends_after_a_cancellation_or_a_close_repeats_nothing() {
        var cancelled = coldJob();
        onLane(cancelled::run);
        onLane(cancelled::cancel);
        world.runFor(2 * LOAD_NANOS);
        isCached = false;
        var closed = coldJob();
        onLane(closed::run);
        onLane(scope::close);
        world.runFor(2 * LOAD_NANOS);
        onLane(closed::run);
        assertThat(stepCount).isEqualTo(2);
        assertThat(jobs).noneMatch(Job::isActive);
    }

    @Test
    void a_job_that_ended_with_one_term_can_be_woken_in_the_next() {
        var terms = new ArrayList<>(List.of(Scope.on(scope)));
        var job = Job.inEach(terms::getLast, "counting", ReadPriority.BACKGROUND, () -> ++stepCount < 3 ? MORE : DONE);
        onLane(() -> {
            job.run();
            terms.getLast().close();
            terms.add(Scope.on(scope));
        });
        assertThat(stepCount).isOne();
        assertThat(job.isActive()).isFalse();
        onLane(job::wake);
        assertThat(stepCount).isEqualTo(3);
    }

    @Test
    void a_wake_during_the_last_step_is_not_lost() {
        onLane(job(() -> {
            if (stepCount == 1) jobs.getFirst().run();
            return DONE;
        })::run);
        assertThat(stepCount).isEqualTo(2);
    }

    @Test
    void a_step_that_cancels_its_job_is_the_last() {
        onLane(job(() -> {
            jobs.getFirst().cancel();
            return MORE;
        })::run);
        assertThat(stepCount).isOne();
    }

    @Test
    void a_sleep_ends_at_its_deadline_or_at_a_wake() {
        var job = job(() -> stepCount < 3 ? new Job.Next.At(world.nanos() + LOAD_NANOS) : DONE);
        onLane(job::run);
        assertThat(stepCount).isOne();
        onLane(job::wake);
        assertThat(stepCount).isEqualTo(2);
        world.runFor(3 * LOAD_NANOS);
        assertThat(stepCount).isEqualTo(3);
    }

    @Test
    void a_failed_read_goes_to_the_listener_or_stops_the_lane() {
        Job.Step failing = () -> {
            throw new IOException("bad sector");
        };
        var errors = new ArrayList<IOException>();
        onLane(job(failing).whenUnreadable(errors::add)::run);
        assertThat(errors).hasSize(1);
        assertThatThrownBy(job(failing)::run)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessage("counting");
    }

    @Test
    void an_owner_that_rejects_a_wait_ends_the_job() {
        var job = job(() -> MORE).waitingIn(new Job.Waits() {
            @Override
            public boolean pause() {
                return stepCount < 2;
            }

            @Override
            public void resume(Runnable next) {
                next.run();
            }
        });
        onLane(job::run);
        assertThat(stepCount).isEqualTo(2);
        assertThat(job.isActive()).isFalse();
    }

    @Test
    void a_prefetch_makes_a_later_read_succeed() {
        onLane(() -> assertThat(Job.readOrPrefetch(scope, ReadPriority.CLIENT, this::read))
                .isEmpty());
        world.runFor(2 * LOAD_NANOS);
        assertThat(Job.readOrPrefetch(scope, ReadPriority.CLIENT, this::read)).contains("data");
    }
}
