// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.report;

import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The last report of one kind from each node.
///
/// A report is fresh until it is `maxAge` old. After that it is stale: it may describe a process that has ended.
/// Thread-safe.
public final class LatestReports<T> {
    private final Clock clock;
    private final long maxAgeNanos;
    private final Map<NodeId, Received<T>> received = new ConcurrentHashMap<>();

    private record Received<T>(T report, long atNanos) {}

    public LatestReports(Clock clock, Duration maxAge) {
        this.clock = clock;
        maxAgeNanos = maxAge.toNanos();
    }

    /// Stores a report that has just arrived, and returns the one that it replaces.
    public Optional<T> put(NodeId node, T report) {
        return Optional.ofNullable(received.put(node, new Received<>(report, clock.nanos())))
                .map(Received::report);
    }

    /// Returns the node's last report, even if it is stale.
    public Optional<T> last(NodeId node) {
        return Optional.ofNullable(received.get(node)).map(Received::report);
    }

    public Optional<T> fresh(NodeId node) {
        return Optional.ofNullable(received.get(node))
                .filter(last -> isFresh(last.atNanos()))
                .map(Received::report);
    }

    public SortedMap<NodeId, T> allFresh() {
        var fresh = new TreeMap<NodeId, T>();
        received.forEach((node, last) -> {
            if (isFresh(last.atNanos())) fresh.put(node, last.report());
        });
        return fresh;
    }

    /// Returns the nodes that have a report, fresh or stale, in no particular order.
    public Stream<NodeId> reporters() {
        return received.keySet().stream();
    }

    /// Returns when the node's last report arrived.
    public OptionalLong arrivalNanos(NodeId node) {
        var last = received.get(node);
        return last == null ? OptionalLong.empty() : OptionalLong.of(last.atNanos());
    }

    /// Returns whether a report that arrived at `arrivalNanos` would still be fresh.
    public boolean isFresh(long arrivalNanos) {
        return clock.nanos() - arrivalNanos < maxAgeNanos;
    }

    /// Removes the stale reports of all nodes but `kept`.
    public void removeStaleExcept(Collection<NodeId> kept) {
        received.forEach((node, last) -> {
            if (!kept.contains(node) && !isFresh(last.atNanos())) received.remove(node, last);
        });
    }
}
