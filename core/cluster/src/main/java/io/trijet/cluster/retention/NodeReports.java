// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The last report of each node, and for how long a node has been silent or down. The first shard's lane writes; any
/// thread reads.
final class NodeReports {
    /// Reports come every second. An older one may describe a process that has ended.
    private static final long FRESH_NANOS = Duration.ofSeconds(10).toNanos();
    /// A restart is shorter than this, so it never makes the other replicas delete early.
    private static final long BRIEF_SILENCE_NANOS = Duration.ofMinutes(5).toNanos();
    /// A node whose settings were never known is waited for until it has been down for so long.
    private static final long LONG_ABSENCE_NANOS = Duration.ofHours(24).toNanos();

    private final Clock clock;
    private final long startedNanos;
    private final Map<NodeId, Received> received = new ConcurrentHashMap<>();
    private final Map<NodeId, Long> downSinceNanos = new ConcurrentHashMap<>();

    private record Received(NodeReport report, long atNanos) {}

    NodeReports(Clock clock) {
        this.clock = clock;
        startedNanos = clock.nanos();
    }

    /// Returns true if the node's settings are new, or differ from its last report.
    boolean put(NodeId node, NodeReport report) {
        var before = received.put(node, new Received(report, clock.nanos()));
        return before == null || !before.report.settings().equals(report.settings());
    }

    /// Forgets the nodes that are not `members`, and notes since when each of `down` has been down.
    void observe(Collection<NodeId> members, Collection<NodeId> down) {
        received.keySet()
                .removeIf(node -> !members.contains(node) && fresh(node).isEmpty());
        downSinceNanos.keySet().retainAll(down);
        for (var node : down) downSinceNanos.putIfAbsent(node, clock.nanos());
    }

    Optional<NodeReport> last(NodeId node) {
        return Optional.ofNullable(received.get(node)).map(Received::report);
    }

    Optional<NodeReport> fresh(NodeId node) {
        return Optional.ofNullable(received.get(node))
                .filter(last -> clock.nanos() - last.atNanos < FRESH_NANOS)
                .map(Received::report);
    }

    /// True for a node that has been down for minutes, and for one whose version sends no reports.
    boolean isSilent(NodeId node) {
        var last = received.get(node);
        return clock.nanos() - (last == null ? startedNanos : last.atNanos) >= BRIEF_SILENCE_NANOS;
    }

    boolean isLongAbsent(NodeId node) {
        var since = downSinceNanos.get(node);
        return since != null && clock.nanos() - since >= LONG_ABSENCE_NANOS;
    }

    /// True until every running node has had time to report to this process.
    boolean isStarting() {
        return clock.nanos() - startedNanos < FRESH_NANOS;
    }
}
