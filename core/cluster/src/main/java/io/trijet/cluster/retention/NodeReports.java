// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.replication.report.LatestReports;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The last report of each node, and for how long a node has been silent or down. The first shard's lane writes; any
/// thread reads.
final class NodeReports {
    /// The age at which a report becomes stale and may describe a terminated process. Reports arrive every second.
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    /// The time without reports after which a node is no longer assumed to have free disk space. It is longer than
    /// a restart takes, so a restart never makes the other replicas delete segments early.
    private static final long BRIEF_SILENCE_NANOS = Duration.ofMinutes(5).toNanos();
    /// How long a node with unknown retention settings must be down before the others resume deleting old messages
    /// without it.
    private static final long LONG_ABSENCE_NANOS = Duration.ofHours(24).toNanos();

    private final Clock clock;
    private final long startedNanos;
    private final LatestReports<NodeReport> received;
    private final Map<NodeId, Long> downSinceNanos = new ConcurrentHashMap<>();

    NodeReports(Clock clock) {
        this.clock = clock;
        received = new LatestReports<>(clock, MAX_AGE);
        startedNanos = clock.nanos();
    }

    /// Stores a report. Returns true if it is the node's first, or if its settings differ from the previous report.
    boolean put(NodeId node, NodeReport report) {
        var before = received.put(node, report);
        return before.isEmpty() || !before.get().settings().equals(report.settings());
    }

    /// Removes the stale reports of non-members, and records when each node in `down` went down.
    void observe(Collection<NodeId> members, Collection<NodeId> down) {
        received.removeStaleExcept(members);
        downSinceNanos.keySet().retainAll(down);
        for (var node : down) downSinceNanos.putIfAbsent(node, clock.nanos());
    }

    Optional<NodeReport> last(NodeId node) {
        return received.last(node);
    }

    Optional<NodeReport> fresh(NodeId node) {
        return received.fresh(node);
    }

    /// Returns whether the node has sent no report for minutes, because it is down or its version sends none.
    boolean isSilent(NodeId node) {
        return clock.nanos() - received.arrivalNanos(node).orElse(startedNanos) >= BRIEF_SILENCE_NANOS;
    }

    boolean isLongAbsent(NodeId node) {
        var since = downSinceNanos.get(node);
        return since != null && clock.nanos() - since >= LONG_ABSENCE_NANOS;
    }

    /// Returns true until every running node has had time to report to this process.
    boolean isStarting() {
        return received.isFresh(startedNanos);
    }
}
