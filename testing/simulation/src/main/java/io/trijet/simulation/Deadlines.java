// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/// Events that are due hours or days ahead, each of which must happen in time and not early.
///
/// Heartbeats make an idle day cost millions of events. So the cluster runs around each deadline, and spends the time
/// between them suspended, as virtual machines can be, or switched off.
final class Deadlines {
    /// How long the cluster runs before a deadline: enough to start, elect leaders and apply retention once.
    private static final long AWAKE_NANOS = 15 * RunPlan.SECOND;

    private static final long POLL_MILLIS = 500;

    private record Deadline(String what, long dueNanos, Duration slack, BooleanSupplier hasHappened, Runnable then) {}

    private final ScenarioCluster stage;
    private final World world;
    private final PriorityQueue<Deadline> pending = new PriorityQueue<>(Comparator.comparingLong(Deadline::dueNanos));
    private long awakeUntilNanos;

    Deadlines(ScenarioCluster stage) {
        this.stage = stage;
        world = stage.world;
    }

    /// Expects an event after `delay`, and at most `slack` later.
    void expect(String what, Duration delay, Duration slack, BooleanSupplier hasHappened) {
        expect(what, delay, slack, hasHappened, () -> {});
    }

    void expect(String what, Duration delay, Duration slack, BooleanSupplier hasHappened, Runnable then) {
        pending.add(new Deadline(what, world.nanos() + delay.toNanos(), slack, hasHappened, then));
    }

    /// Keeps the cluster running for the given time, for an event that needs an open connection.
    void stayAwake(Duration time) {
        awakeUntilNanos = world.nanos() + time.toNanos();
    }

    void awaitAll() {
        while (!pending.isEmpty()) await(pending.remove());
    }

    private void await(Deadline next) {
        long beforeNanos = next.dueNanos - 2 * RunPlan.SECOND;
        if (world.nanos() < beforeNanos) {
            advanceTo(beforeNanos);
            boolean isEarly = next.hasHappened.getAsBoolean() && world.nanos() < next.dueNanos - RunPlan.SECOND;
            stage.require("nothing expires early", !isEarly, "that " + next.what);
        }
        world.runUntil(next.dueNanos);
        while (!next.hasHappened.getAsBoolean()) {
            stage.require(
                    next.what + " in time",
                    world.nanos() < next.dueNanos + next.slack.toNanos(),
                    "nothing within " + next.slack);
            stage.pass(POLL_MILLIS);
        }
        next.then.run();
    }

    void advanceTo(long nanos) {
        if (world.nanos() >= awakeUntilNanos && nanos - world.nanos() > 2 * AWAKE_NANOS)
            sleepUntil(nanos - AWAKE_NANOS);
        world.runUntil(nanos);
    }

    /// Suspends or powers off all nodes until the given time. A single node is never powered off, because it would
    /// not count that time towards retention.
    private void sleepUntil(long nanos) {
        var members = stage.cluster.members();
        boolean isOff = members.size() > 2 && stage.has(Fault.BLACKOUT) && stage.chance.nextInt(4) == 0;
        for (var member : members) {
            if (isOff) member.machine().cutPower();
            else member.machine().pause();
        }
        world.runUntil(nanos);
        for (var member : members) {
            member.machine().resume();
            member.start();
        }
        stage.awaitHealthy();
    }
}
