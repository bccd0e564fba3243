// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.util.random.RandomGenerator;

/// The base class of all kinds of faults: the cluster, the state shared with the other kinds, and a separate random
/// stream, so that removing one kind does not shift the others.
abstract class FaultSource {
    final FaultInjector injector;
    final SimulatedCluster cluster;
    final World world;
    final RandomGenerator chance;

    FaultSource(FaultInjector injector, SimulatedCluster cluster, RandomGenerator chance) {
        this.injector = injector;
        this.cluster = cluster;
        this.world = cluster.world();
        this.chance = chance;
    }

    /// Shares the random numbers of `other`.
    FaultSource(FaultSource other) {
        this(other.injector, other.cluster, other.chance);
    }

    /// True once everything is being repaired: nothing may break any more.
    final boolean isOver() {
        return injector.isStopped();
    }

    final void met(Situation situation) {
        cluster.situations().met(situation);
    }

    final SimulatedMember any() {
        var members = cluster.members();
        return members.get(chance.nextInt(members.size()));
    }

    /// A random time of 50 ms to about `millis`.
    final long upTo(long millis) {
        return 50 * RunPlan.MILLI + chance.nextLong(millis * RunPlan.MILLI);
    }
}
