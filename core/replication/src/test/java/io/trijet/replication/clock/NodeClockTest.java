// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMetric;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeClockTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long MINUTE_MILLIS = Duration.ofMinutes(1).toMillis();

    private final World world = new World(1);
    private final SimulatedNetwork network = new SimulatedNetwork(world);
    private final List<SimulatedNode> machines = new ArrayList<>();

    private SimulatedNode machine() {
        var machine = new SimulatedNode(world, network, new NodeId("n" + machines.size()));
        machines.add(machine);
        return machine;
    }

    private NodeClock start(SimulatedNode machine, int members) {
        try {
            var clock = new NodeClock(machine.start(), () -> members);
            clock.start();
            return clock;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// What a clock that was never wrong shows.
    private static long right(SimulatedNode machine, long aheadMillis) {
        return machine.clock().wallMillis() - aheadMillis;
    }

    @Test
    void a_clock_that_differs_from_the_majority_is_not_used_until_it_is_corrected() {
        var wrong = machine();
        wrong.clock().setWall(100 * DAY_MILLIS);
        var clock = start(wrong, 3);
        var others = List.of(start(machine(), 3), start(machine(), 3));
        world.runFor(3 * SECOND);
        assertThat(clock.wallMillis()).isCloseTo(right(wrong, 100 * DAY_MILLIS), within(200L));
        assertThat(clock.trouble().orElseThrow()).contains("100 days ahead of the other members'");
        assertThat(wrong.meter().gauge(ReplicationMetric.CLOCK_APART))
                .isCloseTo(Duration.ofDays(100).toNanos(), within(SECOND));
        assertThat(others).allMatch(other -> other.trouble().isEmpty());

        var rejection = new ArrayList<Optional<ClockDisagreement>>();
        clock.confirm(rejection::add);
        world.runFor(SECOND);
        assertThat(rejection.getFirst().orElseThrow().message()).contains("ahead of the other members'");

        wrong.clock().setWall(0);
        world.runFor(3 * SECOND);
        assertThat(clock.wallMillis()).isEqualTo(wrong.clock().wallMillis());
        assertThat(clock.trouble()).isEmpty();
    }

    @Test
    void a_node_that_starts_with_a_wrong_clock_adopts_the_agreed_time_from_a_peer() {
        var wrong = machine();
        wrong.clock().setWall(DAY_MILLIS);
        var gone = machine();
        var clocks = List.of(start(wrong, 3), start(gone, 3), start(machine(), 3));
        world.runFor(3 * SECOND);
        gone.kill();
        wrong.kill();

        var clock = start(wrong, 3);
        world.runFor(SECOND);
        assertThat(clock.wallMillis()).isCloseTo(clocks.getLast().wallMillis(), within(200L));
        world.runFor(60 * SECOND);
        assertThat(clock.wallMillis()).isCloseTo(clocks.getLast().wallMillis(), within(200L));
        assertThat(clock.trouble().orElseThrow()).contains("24 hours ahead of the time that this node has observed");
    }

    @Test
    void a_restarted_process_continues_with_the_agreed_time() {
        var wrong = machine();
        wrong.clock().setWall(DAY_MILLIS);
        var others = List.of(machine(), machine());
        var clocks = List.of(start(wrong, 3), start(others.getFirst(), 3), start(others.getLast(), 3));
        world.runFor(3 * SECOND);
        wrong.kill();
        others.getFirst().kill();
        world.runFor(60 * SECOND);
        long stored = clocks.getLast().wallMillis();
        others.getLast().kill();

        var alone = start(wrong, 3);
        world.runFor(60 * SECOND);
        assertThat(alone.wallMillis()).isCloseTo(stored + MINUTE_MILLIS, within(200L));
        assertThat(alone.ageMillis(stored)).isCloseTo(MINUTE_MILLIS, within(200L));

        wrong.kill();
        wrong.clock().setWall(2 * DAY_MILLIS);
        var another = start(wrong, 3);
        assertThat(another.wallMillis())
                .as("the machine was started again")
                .isEqualTo(wrong.clock().wallMillis());
        assertThat(another.ageMillis(stored)).isCloseTo(MINUTE_MILLIS, within(200L));
    }

    @Test
    void a_lone_node_ages_messages_by_observed_time_until_its_clock_is_confirmed() {
        var machine = machine();
        long stored = start(machine, 1).wallMillis();
        world.runFor(60 * SECOND);
        machine.kill();
        machine.clock().setWall(100 * DAY_MILLIS);

        var clock = start(machine, 1);
        world.runFor(30 * SECOND);
        assertThat(clock.wallMillis()).isEqualTo(machine.clock().wallMillis());
        assertThat(clock.ageMillis(stored)).isBetween(MINUTE_MILLIS, 2 * MINUTE_MILLIS);
        assertThat(clock.trouble().orElseThrow()).contains("100 days", "trijet node confirm-clock");

        machine.kill();
        clock = start(machine, 1);
        world.runFor(SECOND);
        assertThat(clock.ageMillis(stored)).as("after another start").isLessThan(2 * MINUTE_MILLIS);

        var rejection = new ArrayList<Optional<ClockDisagreement>>();
        clock.confirm(rejection::add);
        world.runFor(SECOND);
        assertThat(rejection).containsExactly(Optional.empty());
        assertThat(clock.ageMillis(stored)).isGreaterThan(100 * DAY_MILLIS);
        assertThat(clock.trouble()).isEmpty();
    }

    @Test
    void messages_dated_by_a_slow_clock_do_not_age_after_a_restart_with_the_right_time() {
        var machine = machine();
        machine.clock().setWall(-100 * DAY_MILLIS);
        long stored = start(machine, 2).wallMillis();
        var other = start(machine(), 2);
        world.runFor(60 * SECOND);
        machine.kill();
        machine.clock().setWall(0);

        var clock = start(machine, 2);
        world.runFor(3 * SECOND);
        assertThat(clock.wallMillis()).isCloseTo(other.wallMillis(), within(200L));
        assertThat(clock.ageMillis(stored)).isBetween(30_000L, 2 * MINUTE_MILLIS);
        assertThat(clock.trouble()).as("the time is agreed on").isEmpty();

        machine.kill();
        clock = start(machine, 2);
        world.runFor(3 * SECOND);
        assertThat(clock.ageMillis(stored)).as("after another start").isLessThan(2 * MINUTE_MILLIS);
        assertThat(clock.trouble()).isEmpty();
    }

    @Test
    void messages_dated_by_a_slow_clock_do_not_age_when_the_clock_is_corrected() {
        var machine = machine();
        machine.clock().setWall(-100 * DAY_MILLIS);
        var clock = start(machine, 2);
        var other = start(machine(), 2);
        long stored = clock.wallMillis();
        world.runFor(60 * SECOND);

        machine.clock().setWall(0);
        world.runFor(5 * SECOND);

        assertThat(clock.wallMillis()).isCloseTo(other.wallMillis(), within(200L));
        assertThat(clock.ageMillis(stored)).isBetween(MINUTE_MILLIS, 2 * MINUTE_MILLIS);
    }

    @Test
    void a_jump_after_a_long_uptime_ages_no_message() {
        var machine = machine();
        var clock = start(machine, 1);
        long first = clock.wallMillis();
        world.runFor(3_600 * SECOND);
        long last = clock.wallMillis();

        machine.clock().setWall(100 * DAY_MILLIS);
        world.runFor(660 * SECOND);

        assertThat(clock.wallMillis()).isEqualTo(machine.clock().wallMillis());
        assertThat(clock.ageMillis(first)).isCloseTo(71 * MINUTE_MILLIS, within(200L));
        assertThat(clock.ageMillis(last)).isCloseTo(11 * MINUTE_MILLIS, within(200L));
        assertThat(clock.trouble().orElseThrow()).contains("100 days");

        machine.kill();
        clock = start(machine, 1);
        assertThat(clock.ageMillis(last)).as("after a restart").isCloseTo(11 * MINUTE_MILLIS, within(31_000L));

        machine.clock().setWall(0);
        world.runFor(660 * SECOND);
        assertThat(clock.wallMillis()).isEqualTo(machine.clock().wallMillis());
    }

    @Test
    void a_first_agreement_after_a_long_uptime_ages_no_message() {
        var machine = machine();
        machine.clock().setWall(-100 * DAY_MILLIS);
        var clock = start(machine, 3);
        start(machine(), 3);
        world.runFor(600 * SECOND);
        long stored = clock.wallMillis();

        var third = start(machine(), 3);
        world.runFor(60 * SECOND);

        assertThat(clock.wallMillis()).isCloseTo(third.wallMillis(), within(200L));
        assertThat(clock.ageMillis(stored)).isCloseTo(MINUTE_MILLIS, within(200L));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void the_agreed_time_outlasts_a_jump_while_a_member_is_down(int jumpAfterSeconds) {
        var wrong = machine();
        var clock = start(wrong, 3);
        var other = start(machine(), 3);
        var gone = machine();
        start(gone, 3);
        world.runFor(jumpAfterSeconds * SECOND);
        gone.kill();

        wrong.clock().setWall(100 * DAY_MILLIS);
        world.runFor(595 * SECOND);

        for (int step = 0; step < 1_000; step++) {
            assertThat(clock.wallMillis()).as("step " + step).isCloseTo(other.wallMillis(), within(200L));
            world.runFor(SECOND / 100);
        }
    }

    /// Starts a cluster of two, kills the second member, and suspends the first for four days. The monotonic clock
    /// stops during a suspension, so the wall clocks appear to jump.
    private NodeClock resumedAlone() {
        var clock = start(machine(), 2);
        start(machine(), 2);
        world.runFor(3 * SECOND);
        machines.getLast().kill();
        for (var machine : machines) machine.clock().setWall(4 * DAY_MILLIS);
        return clock;
    }

    @Test
    void a_member_that_resumes_alone_catches_up_with_its_clock() {
        var clock = resumedAlone();
        long stored = clock.wallMillis();

        world.runFor(660 * SECOND);

        assertThat(clock.wallMillis()).isEqualTo(machines.getFirst().clock().wallMillis());
        assertThat(clock.ageMillis(stored)).isCloseTo(11 * MINUTE_MILLIS, within(200L));
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 900})
    void messages_stored_by_a_lone_resumed_member_keep_their_age_when_the_other_returns(int aloneSeconds) {
        var clock = resumedAlone();
        world.runFor(aloneSeconds * SECOND);
        long stored = clock.wallMillis();

        var other = start(machines.getLast(), 2);
        world.runFor(60 * SECOND);

        assertThat(clock.wallMillis()).isCloseTo(other.wallMillis(), within(200L));
        assertThat(clock.ageMillis(stored)).isCloseTo(MINUTE_MILLIS, within(200L));
        assertThat(clock.trouble()).isEmpty();
    }

    @Test
    void messages_keep_ageing_after_more_suspensions_than_there_are_gaps() {
        var machine = machine();
        var clock = start(machine, 1);
        long stored = clock.wallMillis();
        int suspensions = ObservedTime.MAX_GAPS + 6;

        for (int i = 0; i < suspensions; i++) {
            machine.clock().jumpWall(DAY_MILLIS);
            world.runFor(660 * SECOND);
        }

        assertThat(clock.ageMillis(stored)).isCloseTo(suspensions * 11L * MINUTE_MILLIS, within(200L));
    }

    @Test
    void an_outage_between_two_agreed_times_counts() {
        var both = List.of(machine(), machine());
        long stored = start(both.getFirst(), 2).wallMillis();
        start(both.getLast(), 2);
        world.runFor(3 * SECOND);
        for (var machine : both) {
            machine.kill();
            machine.clock().setWall(100 * DAY_MILLIS);
        }

        var clock = start(both.getFirst(), 2);
        start(both.getLast(), 2);
        world.runFor(3 * SECOND);

        assertThat(clock.ageMillis(stored)).isGreaterThan(100 * DAY_MILLIS);
    }

    @Test
    void a_node_without_saved_clock_state_continues_from_its_newest_message() {
        var machine = machine();
        long stored = machine.clock().wallMillis();
        machine.clock().setWall(100 * DAY_MILLIS);
        var clock = start(machine, 1);
        assertThat(clock.hasNoSavedState()).isTrue();
        clock.lastStored(stored);
        world.runFor(30 * SECOND);
        assertThat(clock.ageMillis(stored)).isBetween(29_000L, 31_000L);
    }

    @Test
    void a_clock_that_is_wrong_by_centuries_is_ignored_without_overflow() {
        var machine = machine();
        var others = List.of(start(machine(), 3), start(machine(), 3));
        machine.clock().setWall(365_000 * DAY_MILLIS);
        var clock = start(machine, 3);
        world.runFor(3 * SECOND);
        assertThat(clock.wallMillis()).isCloseTo(others.getFirst().wallMillis(), within(200L));
        assertThat(machine.meter().gauge(ReplicationMetric.CLOCK_APART)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void members_that_do_not_report_their_time_are_ignored_in_the_comparison() {
        var machine = machine();
        machine.clock().setWall(DAY_MILLIS);
        var clock = start(machine, 3);
        machine().start();
        machine().start();
        world.runFor(60 * SECOND);
        assertThat(clock.wallMillis()).isEqualTo(machine.clock().wallMillis());
        assertThat(clock.trouble()).isEmpty();
    }
}
