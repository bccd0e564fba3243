// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.MessageDelays;
import io.trijet.simulation.checker.OrderedConsumption;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// The checks to which the processes of one `EverydayGroup` report. Owned by the simulator's thread.
final class GroupChecks {
    private static final String FIRST_ATTEMPT = "a message that nobody received keeps its first attempt";

    final String group;
    final boolean isOrdered;
    final MessageDelays delays;
    private final World world;
    private final OrderedConsumption order;
    private final Consumer<Violation> violated;
    /// The messages that have reached a process, or may have.
    private final Set<String> handedOut = new HashSet<>();

    GroupChecks(World world, String group, boolean isOrdered, Consumer<Violation> violated) {
        this.world = world;
        this.group = group;
        this.isOrdered = isOrdered;
        this.violated = violated;
        delays = new MessageDelays(group, EverydayScenario.PLANNED_LIMIT_NANOS);
        order = new OrderedConsumption(group, violated);
    }

    /// Called when a version 5 client has received a message.
    void received(String process, String id, int attempt) {
        if (handedOut.add(id) && attempt > 1)
            violated.accept(new Violation(
                    FIRST_ATTEMPT,
                    "group " + group + ": " + process + " received " + id + " as attempt " + attempt + " at "
                            + world.nanos() / RunPlan.MILLI + " ms"));
    }

    /// Records that no broker can know whether the message has reached a process.
    void mayHaveReceived(String id) {
        handedOut.add(id);
    }

    /// Called when the application's listener is given a message.
    void consumed(String process, String id, QueueId queue, long queueOffset) {
        delays.received(id, world.nanos());
        if (isOrdered) order.consumed(process, queue, queueOffset, world.nanos());
    }

    void trusts(String process, QueueId queue, long untilNanos) {
        order.trusts(process, queue, untilNanos);
    }
}
