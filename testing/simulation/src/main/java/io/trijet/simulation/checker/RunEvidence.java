// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.List;

/// Input of the checks: the clients' calls, the final contents of every replica, the guarantees, what
/// retention may delete, and the growth of the logs.
public record RunEvidence(
        ClientHistory history,
        List<ReplicaContents> replicas,
        Guarantee guarantee,
        Allowance allowance,
        LogGrowth growth) {
    public RunEvidence {
        replicas = List.copyOf(replicas);
        if (replicas.isEmpty()) throw new IllegalArgumentException("no replica to check");
    }

    /// Returns one replica's contents, for checks that rely on all replicas being equal.
    public ReplicaContents anyReplica() {
        return replicas.getFirst();
    }

    /// Returns the highest start position that was logged for the broker's log on any replica.
    public long loggedStart(String broker) {
        return replicas.stream()
                .mapToLong(replica -> replica.loggedStart(broker))
                .max()
                .orElse(0);
    }

    /// Returns the position below which the broker's messages may have been deleted.
    public long servedFrom(String broker) {
        return replicas.stream().mapToLong(replica -> replica.start(broker)).reduce(loggedStart(broker), Math::max);
    }
}
