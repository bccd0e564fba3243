// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.RecoveryStatus;
import io.trijet.replication.ReplicationView;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Formats the state of every member in one line.
final class MemberStates {
    private MemberStates() {}

    static String of(SimulatedCluster cluster) {
        return cluster.members().stream().map(MemberStates::of).collect(Collectors.joining("; "));
    }

    private static String of(SimulatedMember member) {
        if (!member.machine().isUp()) return member.id() + " down";
        var view = member.broker().map(broker -> broker.view());
        if (view.isEmpty()) return member.id() + " starting";
        return member.id()
                + (view.get().serving() ? " serving" : " not serving")
                + view.get().shards().stream()
                        .map(shard -> {
                            var replication = shard.replication();
                            return " " + shard.name() + " " + replication.leadership() + " end=" + replication.end()
                                    + " persisted="
                                    + replication.persistedEnd() + " safe=" + replication.safeEnd() + " indexed="
                                    + shard.indexedEnd() + recovery(replication);
                        })
                        .collect(Collectors.joining());
    }

    private static String recovery(ReplicationView view) {
        var status = view.recovery();
        if (status.equals(RecoveryStatus.NEVER)) return "";
        return " voters=" + new TreeSet<>(view.voters().now()) + (status.isSuperseded() ? " superseded " : " ")
                + status.conflict();
    }
}
