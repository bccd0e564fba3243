// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Contract of every kind of lane. The server's and the simulated one pass the same tests,
/// so what the simulator finds fair is fair in the server.
abstract class LaneContract {
    /// Longer than any turn of what has yielded.
    private static final long LONG_NANOS = 20_000_000;

    static final int CAPACITY = 3;

    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    abstract Lane lane();

    /// Another lane of the same event loop.
    abstract Lane neighbour();

    abstract Clock clock();

    /// Keeps the event loop busy for so long.
    abstract void spend(long nanos);

    /// Lets the lane run until it has run `last`, which is given to `first`.
    abstract void runUntilLast(LastTask first);

    /// A first task that knows how to say that all is over.
    interface LastTask {
        void run(Runnable over);
    }

    private List<String> heard(LastTask first) {
        runUntilLast(first);
        return List.copyOf(events);
    }

    @Test
    void tasks_run_in_the_order_in_which_they_were_posted() {
        assertThat(heard(over -> {
                    for (int i = 0; i < 5; i++) {
                        int number = i;
                        lane().post(() -> events.add("task " + number));
                    }
                    lane().post(over);
                }))
                .containsExactly("task 0", "task 1", "task 2", "task 3", "task 4");
    }

    @Test
    void a_deferred_task_runs_after_all_posted_tasks() {
        assertThat(heard(over -> {
                    lane().defer(() -> {
                        events.add("deferred");
                        over.run();
                    });
                    lane().post(() -> events.add("posted meanwhile"));
                    neighbour().post(() -> events.add("posted to the neighbour"));
                    events.add("task");
                }))
                .containsExactly("task", "posted meanwhile", "posted to the neighbour", "deferred");
    }

    @Test
    void a_task_deferred_by_a_deferred_task_runs_in_the_next_pass() {
        assertThat(heard(over -> lane().defer(() -> {
                    lane().defer(() -> {
                        events.add("end of the next pass");
                        over.run();
                    });
                    lane().post(() -> events.add("task of the next pass"));
                    events.add("end of this pass");
                })))
                .containsExactly("end of this pass", "task of the next pass", "end of the next pass");
    }

    @Test
    void a_timer_that_is_due_goes_before_the_next_step_of_a_long_run() {
        assertThat(heard(over -> step(1, over)))
                .containsExactly("step 1", "timer 1", "step 2", "timer 2", "step 3", "timer 3", "step 4");
    }

    private void step(int number, Runnable over) {
        events.add("step " + number);
        if (number == 4) {
            over.run();
            return;
        }
        lane().at(clock().nanos(), () -> events.add("timer " + number));
        lane().yieldThen(() -> step(number + 1, over));
        spend(LONG_NANOS);
    }

    @Test
    void a_task_deferred_by_a_step_runs_before_the_next_step() {
        assertThat(heard(over -> lane().yieldThen(() -> {
                    lane().defer(() -> events.add("deferred by the step"));
                    lane().yieldThen(() -> {
                        events.add("next step");
                        over.run();
                    });
                    spend(LONG_NANOS);
                })))
                .containsExactly("deferred by the step", "next step");
    }

    @Test
    void long_runs_of_all_lanes_take_turns() {
        assertThat(heard(over -> {
                    lane().yieldThen(() -> run(lane(), "a", 1, () -> {}));
                    neighbour().post(() -> neighbour().yieldThen(() -> run(neighbour(), "b", 1, over)));
                }))
                .containsExactly("a1", "b1", "a2", "b2", "a3", "b3");
    }

    private void run(Lane on, String name, int number, Runnable over) {
        assertThat(on.isCurrent()).isTrue();
        events.add(name + number);
        spend(LONG_NANOS);
        if (number < 3) on.yieldThen(() -> run(on, name, number + 1, over));
        else over.run();
    }

    @Test
    void an_offer_above_the_capacity_is_rejected() {
        assertThat(heard(over -> {
                    for (int i = 0; i < CAPACITY; i++)
                        assertThat(lane().offer(() -> events.add("offered"))).isTrue();
                    assertThat(lane().offer(() -> events.add("too many"))).isFalse();
                    lane().post(() -> assertThat(lane().offer(() -> events.add("room again")))
                            .isTrue());
                    lane().post(() -> lane().post(over));
                }))
                .containsExactly("offered", "offered", "offered", "room again");
    }

    @Test
    void timers_run_in_the_order_of_their_deadlines_and_not_once_cancelled() {
        var wereSetInTime = new AtomicBoolean();
        List<String> order;
        // Overdue timers run in the order of their creation, so a round in which the thread was paused proves nothing.
        do {
            events.clear();
            order = heard(over -> {
                long now = clock().nanos();
                var cancelled = lane().at(now + 5_000_000, () -> events.add("cancelled"));
                lane().at(now + 20_000_000, () -> events.add("second"));
                lane().at(now + 10_000_000, () -> events.add("first"));
                lane().at(now - 1, () -> events.add("overdue"));
                cancelled.cancel();
                cancelled.cancel();
                wereSetInTime.set(clock().nanos() - now < 5_000_000);
                lane().at(clock().nanos() + 30_000_000, over);
            });
        } while (!wereSetInTime.get());
        assertThat(order).containsExactly("overdue", "first", "second");
    }
}
