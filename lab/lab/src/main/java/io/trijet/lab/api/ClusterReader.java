// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import io.trijet.lab.cluster.Challenge;
import io.trijet.lab.cluster.ClusterObserver;
import io.trijet.lab.cluster.Supervisor;
import io.trijet.lab.fault.ActiveFaults;
import io.trijet.lab.traffic.Evidence;
import io.trijet.lab.watch.ClusterView;
import io.trijet.lab.watch.State;
import java.util.Optional;

/// Reads the state of the lab's cluster: processes from the supervisor, shards from the nodes, and the lab's own
/// actions.
public record ClusterReader(
        Supervisor supervisor, ClusterObserver observer, Challenge challenge, Evidence evidence, ActiveFaults faults) {
    /// Polls the cluster once; empty if there is no cluster. Called by one thread only.
    Optional<ClusterView> poll() throws InterruptedException {
        var view = observer.observe();
        observer.failovers().acknowledged(evidence.meter()::firstAcknowledgedAfter);
        return view;
    }

    State.Ledger ledger() {
        var meter = evidence.meter();
        int perSecond = evidence.traffic().options().perSecond();
        return new State.Ledger(
                evidence.acknowledged().orElse(null),
                meter.failedCount() + meter.unknownCount(),
                perSecond > 0,
                perSecond);
    }
}
