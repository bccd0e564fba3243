// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/// A simulated machine on which a command runs that waits for its log thread.
final class CommandMachine {
    private CommandMachine() {}

    static SimulatedNode start(World world, String name) {
        var machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId(name));
        machine.start();
        return machine;
    }

    static LogThread thread(World world, SimulatedNode machine) {
        return new LogThread(
                machine.lane("logs"),
                machine.clock(),
                machine.meter(),
                answer -> {
                    world.runUntil(
                            () -> answer.isDone() || !machine.isUp(),
                            Duration.ofHours(1).toNanos());
                    if (!machine.isUp()) throw new CompletionException(new IOException("the process has ended"));
                },
                () -> {},
                Tuning.STANDARD);
    }
}
