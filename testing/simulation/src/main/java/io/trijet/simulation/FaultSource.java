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

    /// Creates a fault source that shares the random generator of `other`.
    FaultSource(FaultSource other) {
        this(other.injector, other.cluster, other.chance);
    }

    /// Returns true once the final repair has started, after which no fault may be injected.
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

    /// Returns a random duration in nanoseconds, from 50 ms to about `millis` ms.
    final long upTo(long millis) {
        return 50 * RunPlan.MILLI + chance.nextLong(millis * RunPlan.MILLI);
    }
}
