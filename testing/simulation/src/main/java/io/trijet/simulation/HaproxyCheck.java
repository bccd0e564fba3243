// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// One of HAProxy's health checks of one node, with `inter 500ms fastinter 100ms rise 1` and `disable-on-404`.
final class HaproxyCheck {
    /// The time between checks, which is also their timeout.
    private static final long INTER_NANOS = 500 * RunPlan.MILLI;

    private static final long FASTINTER_NANOS = 100 * RunPlan.MILLI;

    private final World world;
    private final int fall;
    private final Supplier<OptionalInt> httpStatus;
    private final Runnable beforeClosing;
    private final List<SimulatedBalancer.Pinned> sessions = new ArrayList<>();
    private int failureCount;
    private boolean isDraining;

    /// Creates a check that marks the node down after `fall` consecutive failures. `httpStatus` is empty for a
    /// timeout. `beforeClosing` runs before that closes any connections.
    HaproxyCheck(World world, int fall, Supplier<OptionalInt> httpStatus, Runnable beforeClosing) {
        this.world = world;
        this.fall = fall;
        this.httpStatus = httpStatus;
        this.beforeClosing = beforeClosing;
    }

    void start(RandomGenerator chance) {
        world.after(chance.nextLong(INTER_NANOS), this::run);
    }

    boolean isUp() {
        return failureCount < fall;
    }

    boolean takesConnections() {
        return isUp() && !isDraining;
    }

    /// Closes the connection when the node is marked down (`on-marked-down shutdown-sessions`).
    void track(SimulatedBalancer.Pinned session) {
        sessions.removeIf(known -> !known.isOpen());
        sessions.add(session);
    }

    private void run() {
        httpStatus.get().ifPresentOrElse(this::answered, () -> world.after(INTER_NANOS, this::failed));
    }

    private void answered(int status) {
        // A node that is down stays down with 404.
        if (status == 200 || (status == 404 && isUp())) {
            failureCount = 0;
            isDraining = status == 404;
            world.after(INTER_NANOS, this::run);
        } else {
            failed();
        }
    }

    private void failed() {
        if (++failureCount == fall) closeSessions();
        world.after(isUp() ? FASTINTER_NANOS : INTER_NANOS, this::run);
    }

    private void closeSessions() {
        if (sessions.stream().anyMatch(SimulatedBalancer.Pinned::isOpen)) beforeClosing.run();
        for (var session : List.copyOf(sessions)) if (session.isOpen()) session.hangUp();
    }
}
