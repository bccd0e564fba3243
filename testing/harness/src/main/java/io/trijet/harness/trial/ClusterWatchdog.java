// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.watchdog.Watchdog;
import java.util.Optional;

/// The watchdog over a trial's cluster, if there is to be one. It also watches a node that was paused: nobody told
/// it.
public record ClusterWatchdog(Optional<Watchdog> watchdog) implements AutoCloseable {
    public static ClusterWatchdog start(TemporaryCluster cluster, boolean wanted) {
        return new ClusterWatchdog(wanted ? Optional.of(Watchdog.start(cluster.processes())) : Optional.empty());
    }

    @Override
    public void close() {
        watchdog.ifPresent(Watchdog::close);
    }
}
