// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.List;

/// Input of the checks: the clients' calls, the final contents of every replica, the guarantees, what
/// retention may delete, and the growth of the logs.
public record RunEvidence(
        ClientHistory history,
        List<ReplicaContents> replicas,
        Guarantee promise,
        Allowance allowance,
        LogGrowth growth) {
    public RunEvidence {
        replicas = List.copyOf(replicas);
        if (replicas.isEmpty()) throw new IllegalArgumentException("no replica to check");
    }

    /// One replica's contents, for use after all were shown to be equal.
    public ReplicaContents anyReplica() {
        return replicas.getFirst();
    }

    /// The last logged position at which the broker's log may begin.
    public long loggedStart(String broker) {
        return replicas.stream()
                .mapToLong(replica -> replica.loggedStart(broker))
                .max()
                .orElse(0);
    }

    /// Messages below may be deleted.
    public long servedFrom(String broker) {
        return replicas.stream().mapToLong(replica -> replica.start(broker)).reduce(loggedStart(broker), Math::max);
    }
}
