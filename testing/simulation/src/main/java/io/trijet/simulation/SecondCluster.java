// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.Violation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// A new cluster that is created with the configuration of the run's cluster, and thus with its id and its folder in
/// the archive, while that cluster is running: staging next to production, or an empty cluster after a disaster.
/// Neither may harm the other's objects.
final class SecondCluster {
    private final SimulatedCluster first;
    private final Consumer<Violation> violated;
    private Optional<OtherCluster> second = Optional.empty();

    SecondCluster(SimulatedCluster first, Consumer<Violation> violated) {
        this.first = first;
        this.violated = violated;
    }

    /// Returns the delay before the second cluster is formed, or empty if the run has none.
    OptionalLong delayNanos() {
        var plan = first.plan();
        if (!plan.faults().contains(Fault.SECOND_CLUSTER) || first.archive().isEmpty()) return OptionalLong.empty();
        return OptionalLong.of(first.world().random("second cluster").nextLong(1 + plan.faultNanos() * 2 / 3));
    }

    void form() throws IOException {
        var cluster = first.another(
                's', first.clusterId(), first.plan().withoutFaults(first.plan().fewestNodes(), 1));
        cluster.format();
        var other = new OtherCluster(cluster, "second", violated);
        second = Optional.of(other);
        other.start();
        other.startLoad();
        first.situations().met(Situation.SECOND_CLUSTER_FORMED);
    }

    void stopLoad() {
        second.ifPresent(OtherCluster::stopLoad);
    }

    /// Checks and stops the second cluster. Call after the archive has been repaired.
    void check() {
        second.ifPresent(other -> {
            other.check(List.of());
            other.stop();
        });
    }
}
