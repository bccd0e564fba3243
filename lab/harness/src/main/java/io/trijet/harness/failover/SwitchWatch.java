// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.harness.cluster.SwitchTimes;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.trial.InjectedFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Collects the nodes' reports about the failover of one shard after a fault. Single-threaded.
final class SwitchWatch {
    private final TemporaryCluster cluster;
    private final InjectedFault fault;
    private final String brokerName;
    private long seenTerm;
    private SwitchTimes times = SwitchTimes.NONE;

    SwitchWatch(TemporaryCluster cluster, InjectedFault fault, String brokerName) {
        this.cluster = cluster;
        this.fault = fault;
        this.brokerName = brokerName;
    }

    void poll() throws InterruptedException {
        var accounts = new ArrayList<SwitchTimes.NodeShardReport>();
        for (var node : cluster.plan().nodes())
            cluster.replication(node)
                    .flatMap(account -> account.shard(brokerName))
                    .ifPresent(row -> accounts.add(new SwitchTimes.NodeShardReport(node.name(), row)));
        // An election may have to be repeated, and a later term may be a transfer back to the preferred leader.
        var term = firstTerm(accounts, "safe").or(() -> firstTerm(accounts, "leads"));
        if (term.isEmpty()) return;
        // Discard the times of an earlier leader that never acknowledged a message.
        var known = seenTerm == term.get() ? times : SwitchTimes.NONE;
        seenTerm = term.get();
        times = known.and(new SwitchTimes.Switch(fault.node().name(), seenTerm, fault.atMillis()), accounts);
    }

    /// Returns the first term after the fault in which a node reports the given kind of leadership change.
    private Optional<Long> firstTerm(List<SwitchTimes.NodeShardReport> accounts, String change) {
        return accounts.stream()
                .flatMap(account -> account.shard().changes().stream())
                .filter(row -> row.change().equals(change))
                .map(row -> row.term())
                .filter(term -> term > fault.led().getOrDefault(brokerName, 0L))
                .min(Long::compare);
    }

    /// Returns the duration of each phase of the failover. The final phase runs from the last observed event to the
    /// first acknowledgement.
    Map<String, Long> phases(Optional<Long> firstAcknowledgementNanos) {
        var phases = times.phases(OptionalLong.of(fault.atMillis()));
        long seen = phases.values().stream().mapToLong(Long::longValue).sum();
        firstAcknowledgementNanos.ifPresent(
                at -> phases.put("firstAcknowledgementMillis", Math.max(0, fault.millisUntil(at) - seen)));
        return phases;
    }
}
