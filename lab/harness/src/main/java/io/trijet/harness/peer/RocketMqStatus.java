// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.peer.RocketMqPlan.Broker;
import java.util.Optional;

/// The replication state of a RocketMQ cluster: its master and its number of brokers according to the name server, and
/// the number of in-sync slaves according to that master. In controller mode, these are the slaves in the sync-state
/// set. A count is 0 if it could not be queried.
record RocketMqStatus(Optional<Broker> master, long registeredCount, long inSyncSlaveCount) {
    /// Describes what the cluster lacks, or returns empty if every other broker follows a master.
    Optional<String> defect(RocketMqMode mode) {
        int brokers = mode.brokerCount();
        if (master.isEmpty()) return Optional.of("there is no master");
        if (registeredCount != brokers)
            return Optional.of(registeredCount + " of " + brokers + " brokers are registered");
        // DLedger reports no slaves, and always waits for a majority.
        if (mode == RocketMqMode.DLEDGER || inSyncSlaveCount == brokers - 1) return Optional.empty();
        return Optional.of((inSyncSlaveCount + 1) + " of " + brokers + " brokers are known to be in sync");
    }
}
