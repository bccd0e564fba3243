// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.Violation;
import io.trijet.simulation.checker.WrongClockPeriod;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes restart with wrong clocks while an application sends delayed messages.
@Tag("long")
final class LeaderClockWatcherTest {
    private static final long DAY_MILLIS = 86_400_000;

    private final Scene scene = Scene.of(ReplicationMode.RAFT, 3);
    private final LeaderClockWatcher watcher = new LeaderClockWatcher(scene.cluster());
    private final DelayedProducer producer = new DelayedProducer(scene.caller("d0"));

    @ParameterizedTest
    @ValueSource(longs = {DAY_MILLIS, -30_000})
    void messages_may_be_mistimed_while_no_node_knows_the_agreed_time(long errorMillis) {
        begin();
        scene.cluster().members().forEach(scene::cutPower);
        restart(0, errorMillis);
        restart(1, errorMillis - 10_000);
        scene.pass(6_000);
        restart(2, 0);
        finish();

        assertThat(violations(List.of())).isNotEmpty();
        assertThat(violations(watcher.periods())).isEmpty();
    }

    @Test
    void nothing_is_excused_if_a_member_supplies_the_time() {
        begin();
        scene.cluster().members().forEach(scene::cutPower);
        restart(0, DAY_MILLIS);
        restart(1, 0);
        restart(2, 0);
        finish();

        assertThat(watcher.periods()).isEmpty();
        assertThat(violations(List.of())).isEmpty();
    }

    private void begin() {
        watcher.start();
        producer.start();
        scene.pass(1_000);
    }

    private void restart(int number, long errorMillis) {
        scene.member(number).machine().clock().setWall(errorMillis);
        scene.start(scene.member(number));
    }

    private void finish() {
        scene.pass(3_000);
        producer.stop();
        scene.pass(10_000);
        scene.cluster().members().forEach(scene::kill);
    }

    private List<Violation> violations(List<WrongClockPeriod> periods) {
        var found = new ArrayList<Violation>();
        producer.check(Guarantee.ELECTED, periods, found::add);
        return found;
    }
}
