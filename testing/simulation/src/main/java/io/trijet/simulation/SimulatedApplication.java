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

    /// `name` selects the application's own random stream.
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

    /// Begins the next thing, unless it `hasEnded`.
    abstract void next();

    /// Begins nothing new; what is under way is finished.
    void stop() {
        isStopped = true;
    }

    /// Asked before each new thing.
    final boolean hasEnded() {
        if (isStopped) isBusy = false;
        return isStopped;
    }

    final boolean isIdle() {
        return isStopped && !isBusy;
    }

    /// Any of the cluster's shards that this client can know.
    final String anyGroup() {
        var cluster = caller.cluster();
        var groups = cluster.shards();
        var drawn = groups.get(chance.nextInt(groups.size()));
        boolean isKnown = cluster.initialShards().contains(drawn)
                || !router.replicas(drawn).isEmpty();
        // Official clients ask for routes all the time.
        if (!isKnown) router.refresh(() -> {});
        return isKnown ? drawn : SimulatedCluster.SHARD;
    }
}
