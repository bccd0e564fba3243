// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SimulatedLaneTest {
    private final World world = new World(1);
    private final SimulatedLane lane = new SimulatedLane(world);
    private final List<String> heard = new ArrayList<>();

    @Test
    void time_spent_in_a_pass_delays_the_next_one() {
        lane.post(() -> world.spend(500));
        world.runFor(0);
        lane.post(() -> heard.add("at " + world.nanos()));
        world.runFor(1_000);
        assertThat(heard).containsExactly("at 500");
    }

    @Test
    void a_hung_write_blocks_every_lane_of_its_node_and_no_other_node() {
        var network = new SimulatedNetwork(world);
        var hung = new SimulatedNode(world, network, new NodeId("hung"));
        var other = new SimulatedNode(world, network, new NodeId("other"));
        hung.whenHung(until -> heard.add("hangs until " + until));
        hung.start();
        other.start();
        hung.disk().faults().hangUntil(5_000);
        hung.lane("writes").post(() -> {
            hung.disk().delete("any");
            heard.add("written at " + (world.nanos() >= 5_000));
        });
        for (var node : List.of(hung, other))
            world.at(
                    1_000,
                    () -> node.lane("idle")
                            .post(() -> heard.add(node.id() + (world.nanos() < 5_000 ? " meanwhile" : " afterwards"))));
        world.runFor(10_000);
        assertThat(heard).startsWith("hangs until 5000", "written at true", "other meanwhile", "hung afterwards");
    }

    @Test
    void a_task_posted_at_the_end_of_a_pass_waits_for_the_time_that_the_pass_spends() {
        lane.post(() -> lane.defer(() -> {
            lane.post(() -> heard.add("at " + world.nanos()));
            world.spend(500);
        }));
        world.runFor(1_000);
        assertThat(heard).containsExactly("at 500");
    }

    @Test
    void a_paused_lane_queues_its_tasks_and_an_ended_one_drops_them() {
        lane.pause();
        lane.post(() -> heard.add("gathered"));
        world.runFor(10);
        assertThat(heard).isEmpty();
        lane.resume();
        world.runFor(10);
        assertThat(heard).containsExactly("gathered");
        lane.post(() -> heard.add("forgotten"));
        lane.end();
        world.runFor(10);
        assertThat(heard).containsExactly("gathered");
    }

    @Test
    void a_timer_cancelled_while_its_task_waits_for_a_pass_does_not_run() {
        lane.run(() -> {
            var timer = lane.at(10, () -> heard.add("never"));
            lane.at(10, timer::cancel);
            lane.at(9, timer::cancel);
        });
        world.runFor(20);
        assertThat(heard).isEmpty();
    }

    @Test
    void a_task_that_throws_ends_the_lane_and_is_not_hidden() {
        lane.post(() -> {
            throw new IllegalStateException("broken");
        });
        lane.post(() -> heard.add("never"));
        assertThatThrownBy(() -> world.runFor(1)).hasMessage("broken");
        world.runFor(1);
        assertThat(lane.isEnded()).isTrue();
        assertThat(heard).isEmpty();
    }

    @Test
    void a_lane_is_current_only_inside_its_own_tasks() {
        assertThat(lane.isCurrent()).isFalse();
        lane.post(() -> heard.add("current " + lane.isCurrent()));
        world.runFor(1);
        assertThat(heard).containsExactly("current true");
    }
}
