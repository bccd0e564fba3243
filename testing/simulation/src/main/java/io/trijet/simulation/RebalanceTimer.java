// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.function.Consumer;

/// Decides when a remoting client rebalances: on a wake-up, or 20 s after the last time (RocketMQ:
/// `RebalanceService`). One rebalance runs at a time. Owned by the simulator's thread.
final class RebalanceTimer {
    private static final long INTERVAL_MILLIS = 20_000;
    private static final long MIN_INTERVAL_MILLIS = 1_000;

    private final RemotingInstance client;
    private final Consumer<Consumer<Boolean>> rebalance;
    private long endedNanos;
    private long timerNumber;
    private boolean isRunning;
    private boolean isWoken;

    /// Creates the timer. `rebalance` reports at its end whether the client has all of its queues.
    RebalanceTimer(RemotingInstance client, Consumer<Consumer<Boolean>> rebalance) {
        this.client = client;
        this.rebalance = rebalance;
        endedNanos = client.world.nanos();
    }

    void wakeUp() {
        if (isRunning) isWoken = true;
        else if (!client.library.pacesRebalances()) runAfter(0);
        else runAfter(Math.max(0, MIN_INTERVAL_MILLIS - (client.world.nanos() - endedNanos) / RunPlan.MILLI));
    }

    private void runAfter(long millis) {
        long number = ++timerNumber;
        client.after(millis, () -> {
            if (number != timerNumber) return;
            isRunning = true;
            isWoken = false;
            rebalance.accept(this::ended);
        });
    }

    private void ended(boolean isBalanced) {
        isRunning = false;
        endedNanos = client.world.nanos();
        if (isWoken || (!isBalanced && client.library.pacesRebalances())) wakeUp();
        else runAfter(INTERVAL_MILLIS);
    }
}
