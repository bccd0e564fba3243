// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.watchdog.Watchdog;
import java.util.Optional;

/// The optional watchdog of a trial's cluster. It is not notified of pauses, so it treats a paused node as hung.
public record ClusterWatchdog(Optional<Watchdog> watchdog) implements AutoCloseable {
    public static ClusterWatchdog start(TemporaryCluster cluster, boolean wanted) {
        return new ClusterWatchdog(wanted ? Optional.of(Watchdog.start(cluster.processes())) : Optional.empty());
    }

    @Override
    public void close() {
        watchdog.ifPresent(Watchdog::close);
    }
}
