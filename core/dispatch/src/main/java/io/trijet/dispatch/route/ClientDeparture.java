// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Moves clients away from a node that is about to stop, while it can still serve them. Thread-safe.
///
/// While the node steps down, version 5 clients are asked to leave only if a load balancer sends them elsewhere, and
/// they may come back. Once it drains, they must leave, and their receives end first. Remoting clients that overlook a
/// normal close are disconnected last, before a load balancer closes their connections. See decision 28.
public final class ClientDeparture {
    private static final long POLL_NANOS = 100_000_000L;

    private final boolean isBalanced;
    private final BooleanSupplier isAvoided;
    private final Clock clock;
    private final Lane lane;
    private volatile Runnable sendAway = () -> {};
    private volatile Consumer<Runnable> finishReceives = Runnable::run;
    private volatile Runnable disconnect = () -> {};
    private volatile boolean isFinal;

    /// Creates the instance. `isAvoided` returns whether health checks ask load balancers to avoid this node.
    public ClientDeparture(NodeConfig config, BooleanSupplier isAvoided, Environment environment) {
        this.isAvoided = isAvoided;
        isBalanced = config.publicAddress().isPresent();
        clock = environment.clock();
        lane = environment.lanes().apply(config.shards().getFirst());
    }

    /// Sets the task that sends GOAWAY on all connections. It runs on any thread.
    public void onSendAway(Runnable task) {
        sendAway = task;
    }

    /// Sets the task that ends all receives, and then runs its argument. It runs on any thread.
    public void onDrain(Consumer<Runnable> task) {
        finishReceives = task;
    }

    /// Sets the task that closes the client ports, and then ends with an error the connections of clients that overlook
    /// a normal close. It runs on any thread.
    public void onDisconnect(Runnable task) {
        disconnect = task;
    }

    /// Returns whether the node drains, so that it must accept no more connections.
    public boolean isFinal() {
        return isFinal;
    }

    /// Until `isOver`, sends the clients away whenever the load balancer has had time to avoid this node.
    public void stepDown(BooleanSupplier isOver) {
        if (isBalanced) lane.post(() -> sendAwayWhenAvoided(clock.nanos(), isOver));
    }

    private void sendAwayWhenAvoided(long sinceNanos, BooleanSupplier isOver) {
        if (isOver.getAsBoolean()) return;
        long now = clock.nanos();
        boolean isNowAvoided = isAvoided.getAsBoolean();
        boolean isDue = isNowAvoided && now - sinceNanos >= ClientMoves.AVOIDED_NANOS;
        if (isDue) sendAway.run();
        long nextSinceNanos = isNowAvoided && !isDue ? sinceNanos : now;
        lane.at(now + POLL_NANOS, () -> sendAwayWhenAvoided(nextSinceNanos, isOver));
    }

    /// Sends the clients away for good, and runs `then` on any thread once their receives have ended.
    public void drain(Runnable then) {
        isFinal = true;
        sendAway.run();
        finishReceives.accept(then);
    }

    /// Called once the node has responded to all requests that it had accepted. A load balancer is about to close its
    /// connections, and an older client's request in flight would then wait for its timeout.
    public void drained() {
        if (isBalanced) disconnect.run();
    }
}
