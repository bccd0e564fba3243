// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.util.random.RandomGenerator;

/// An application on a client machine that performs one action after another until it is stopped.
abstract class SimulatedApplication {
    final SimulatedClient caller;
    final ClientRoutes router;
    final World world;
    final RunPlan plan;
    final Situations situations;
    final RandomGenerator chance;
    private boolean isStopped;
    private boolean isBusy;

    /// Creates an application. `name` selects its own random stream.
    SimulatedApplication(SimulatedClient caller, String topic, String name) {
        this.caller = caller;
        world = caller.cluster().world();
        plan = caller.cluster().plan();
        situations = caller.cluster().situations();
        router = new ClientRoutes(caller, topic);
        chance = world.random(name);
    }

    void start() {
        isBusy = true;
        router.refresh(this::next);
    }

    /// Starts the next action, unless `hasEnded` returns true.
    abstract void next();

    /// Stops starting new actions. The action in progress still completes.
    void stop() {
        isStopped = true;
    }

    /// Returns true, and marks the application idle, if it has been stopped. Call before each action.
    final boolean hasEnded() {
        if (isStopped) isBusy = false;
        return isStopped;
    }

    final boolean isIdle() {
        return isStopped && !isBusy;
    }

    /// Returns a random shard that this client knows about.
    final String anyShard() {
        var cluster = caller.cluster();
        var shards = cluster.shards();
        var drawn = shards.get(chance.nextInt(shards.size()));
        boolean isKnown = cluster.initialShards().contains(drawn)
                || !router.replicas(drawn).isEmpty();
        // Official clients refresh their routes periodically.
        if (!isKnown) router.refresh(() -> {});
        return isKnown ? drawn : SimulatedCluster.SHARD;
    }
}
