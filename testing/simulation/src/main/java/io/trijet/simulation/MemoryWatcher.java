// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.MemoryShare;
import io.trijet.simulation.checker.Violation;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Checks each process's memory budget: no share is ever negative, replicated state stays near its limit, and nothing
/// remains reserved for requests and polls after the load.
final class MemoryWatcher {
    private static final long POLL_NANOS = 10 * RunPlan.MILLI;
    /// The timeout for memory to be released. It exceeds any long poll.
    private static final long RELEASE_NANOS = 60 * RunPlan.SECOND;
    /// The tolerated size of the state, in percent of its limit. Several leaders admit state concurrently, and
    /// redeliveries continue at the limit.
    private static final int MAX_STATE_PERCENT = 125;
    private static final Map<MemoryShare, Situation> WHEN_FULL = Map.of(
            MemoryShare.STATE, Situation.STATE_SHARE_FULL,
            MemoryShare.REQUESTS, Situation.REQUESTS_SHARE_FULL,
            MemoryShare.POLLS, Situation.POLLS_SHARE_FULL);

    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    /// Whether leaders know all heap sizes. They do not for a node that joins later or runs an earlier version.
    private final boolean areHeapsKnown;

    MemoryWatcher(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
        areHeapsKnown = Collections.disjoint(cluster.plan().faults(), Set.of(Fault.CHANGE_VOTERS, Fault.UPGRADE));
    }

    void start() {
        cluster.world().observe(POLL_NANOS, () -> {
            for (var member : cluster.members()) if (member.machine().isUp()) poll(member);
        });
    }

    private void poll(SimulatedMember member) {
        var budget = member.machine().environment().memory();
        for (var share : MemoryShare.values()) {
            if (budget.usedBytes(share) < 0) report("no share of memory is negative", member, share);
            var full = budget.rejectionCount(share) > 0 ? WHEN_FULL.get(share) : null;
            if (full != null && cluster.situations().times(full) == 0)
                cluster.situations().met(full);
        }
        long maxBytes = budget.limitBytes(MemoryShare.STATE) / 100 * MAX_STATE_PERCENT;
        if (areHeapsKnown && budget.usedBytes(MemoryShare.STATE) > maxBytes)
            report("state fits every replica", member, MemoryShare.STATE);
    }

    /// Checks that the memory for requests and polls is released after the load. Nodes also send requests of their
    /// own, so each share need only be empty for a moment.
    void checkReleased() {
        for (var member : cluster.members())
            for (var share : List.of(MemoryShare.REQUESTS, MemoryShare.POLLS))
                if (!cluster.world().runUntil(() -> usedBytes(member, share) == 0, RELEASE_NANOS))
                    report("memory is released after the load", member, share);
    }

    private static long usedBytes(SimulatedMember member, MemoryShare share) {
        return member.machine().isUp() ? member.machine().environment().memory().usedBytes(share) : 0;
    }

    private void report(String check, SimulatedMember member, MemoryShare share) {
        violated.accept(new Violation(
                check,
                member.id() + " holds " + usedBytes(member, share) + " bytes for " + share.label() + " at "
                        + cluster.world().nanos() + " ns"));
    }
}
