// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.World;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// The model of one HAProxy health check.
final class HaproxyCheckTest {
    private final World world = new World(1);
    private OptionalInt status = OptionalInt.of(200);
    private final HaproxyCheck check = new HaproxyCheck(world, 3, () -> status, () -> {});
    private boolean isConnected = true;

    HaproxyCheckTest() {
        check.start(world.random("phase"));
        check.track(new SimulatedBalancer.Pinned() {
            @Override
            public boolean isOpen() {
                return isConnected;
            }

            @Override
            public void hangUp() {
                isConnected = false;
            }
        });
    }

    @Test
    void a_silent_node_loses_its_connections_after_three_timeouts_and_returns_after_one_success() {
        answer(OptionalInt.empty(), 1_699);
        assertThat(isConnected).isTrue();
        answer(OptionalInt.empty(), 501);
        assertThat(isConnected).isFalse();
        answer(OptionalInt.of(200), 1_000);
        assertThat(check.takesConnections()).isTrue();
    }

    @Test
    void a_node_that_answers_404_keeps_its_connections_but_gets_no_new_ones() {
        answer(OptionalInt.of(404), 5_000);
        assertThat(isConnected).isTrue();
        assertThat(check.takesConnections()).isFalse();
    }

    @Test
    void a_node_that_is_down_stays_down_with_404() {
        answer(OptionalInt.of(503), 700);
        answer(OptionalInt.of(404), 5_000);
        assertThat(check.isUp()).isFalse();
    }

    private void answer(OptionalInt next, long millis) {
        status = next;
        world.runFor(millis * RunPlan.MILLI);
    }
}
