// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.util.concurrent.atomic.AtomicBoolean;

final class SimulatedLaneContractTest extends LaneContract {
    private static final long LIMIT_NANOS = 10_000_000_000L;

    private final World world = new World(1);
    private final SimulatedNode node = begun(world);

    private static SimulatedNode begun(World world) {
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.laneCapacity(CAPACITY);
        node.start();
        return node;
    }

    @Override
    Lane lane() {
        return node.lane("broker-a");
    }

    @Override
    Lane neighbour() {
        return node.lane("broker-b");
    }

    @Override
    Clock clock() {
        return node.clock();
    }

    @Override
    void spend(long nanos) {
        world.spend(nanos);
    }

    @Override
    void runUntilLast(LastTask first) {
        var isOver = new AtomicBoolean();
        lane().post(() -> first.run(() -> isOver.set(true)));
        assertThat(world.runUntil(isOver::get, LIMIT_NANOS)).isTrue();
    }
}
