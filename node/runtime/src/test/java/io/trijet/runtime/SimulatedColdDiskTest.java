// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;

final class SimulatedColdDiskTest extends ColdDiskContract {
    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    @BeforeEach
    void start() {
        node.start();
        node.disk().pageCache().coldReadTakes(1_000_000);
    }

    @Override
    Disk disk() {
        return node.disk();
    }

    @Override
    Lane lane() {
        return node.lane("broker-a");
    }

    @Override
    void runUntil(BooleanSupplier condition) {
        assertThat(world.runUntil(condition, 10_000_000_000L)).isTrue();
    }
}
