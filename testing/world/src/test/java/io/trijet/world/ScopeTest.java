// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Scope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ScopeTest {
    private final World world = new World(1);
    private final SimulatedLane lane = new SimulatedLane(world);
    private final Scope scope = Scope.on(lane);
    private final List<String> ran = new ArrayList<>();

    private void onLane(Runnable task) {
        lane.post(task);
        world.runFor(1_000_000);
    }

    private Runnable note(String what) {
        return () -> ran.add(what);
    }

    private void startOneOfEach(Scope in) {
        in.post(note("posted"));
        var _ = in.offer(note("offered"));
        in.defer(note("deferred"));
        in.yieldThen(note("yielded"));
        in.at(world.nanos() + 1_000, note("scheduled"));
    }

    @Test
    void an_open_scope_runs_every_kind_of_task() {
        onLane(() -> startOneOfEach(scope));
        assertThat(ran).containsExactlyInAnyOrder("posted", "offered", "deferred", "yielded", "scheduled");
    }

    @Test
    void no_task_runs_after_its_scope_has_closed() {
        onLane(() -> {
            startOneOfEach(scope);
            scope.close();
            startOneOfEach(scope);
            startOneOfEach(Scope.closedOn(lane));
        });
        assertThat(ran).isEmpty();
        assertThat(scope.offer(note("late"))).isFalse();
    }

    @Test
    void a_child_closes_with_its_parent_but_not_the_reverse() {
        var first = Scope.on(scope);
        var second = Scope.on(scope);
        first.close();
        assertThat(List.of(scope, second)).allMatch(Scope::isOpen);
        onLane(() -> {
            startOneOfEach(second);
            scope.close();
        });
        assertThat(ran).isEmpty();
        assertThat(Scope.on(scope).isOpen()).isFalse();
    }

    @Test
    void cleanups_run_once_and_newest_first_unless_they_were_withdrawn() {
        scope.whenClosed(note("oldest"));
        scope.whenClosed(note("withdrawn")).cancel();
        scope.whenClosed(note("newest"));
        scope.close();
        scope.close();
        scope.whenClosed(note("late"));
        assertThat(ran).containsExactly("newest", "oldest", "late");
    }

    @Test
    void a_caller_that_waits_learns_that_the_scope_has_closed() {
        onLane(() -> scope.post(note("served"), note("too late")));
        onLane(() -> {
            scope.post(note("served"), note("posted too late"));
            var _ = scope.offer(note("served"), note("offered too late"));
            scope.close();
        });
        assertThat(ran).containsExactly("served", "posted too late", "offered too late");
    }
}
