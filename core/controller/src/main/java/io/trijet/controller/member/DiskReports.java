// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.replication.report.LatestReports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// The latest disk report of each node, and the size of this node's replica of each shard. One instance per node;
/// thread-safe.
public final class DiskReports {
    /// The age at which a report expires. Nodes send one every second.
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final AtomicLongArray ownBytes;
    private final LatestReports<DiskReport> latest;

    public DiskReports(NodeConfig config, Clock clock) {
        this.config = config;
        latest = new LatestReports<>(clock, MAX_AGE);
        ownBytes = new AtomicLongArray(NodeConfig.MAX_SHARDS);
    }

    /// Records the size of this node's replica of a shard.
    public void stores(int shard, long bytes) {
        ownBytes.set(shard, bytes);
    }

    List<Long> ownBytes() {
        return IntStream.range(0, config.shards().size())
                .mapToObj(ownBytes::get)
                .toList();
    }

    void report(NodeId node, DiskReport report) {
        // Evict expired reports when a new node appears, because non-members come and go.
        if (latest.put(node, report).isEmpty()) latest.removeStaleExcept(List.of());
    }

    /// Returns the disk usage of the nodes whose reports have not expired.
    DiskUsage usage() {
        return new DiskUsage(latest.allFresh(), config.settings().retention().earlyPercent());
    }

    /// Returns a rejection if the node's disk is too small for the replicas it has yet to receive.
    /// This can happen to a node that was added before it started, when its disk could not be checked.
    public Optional<NodeListRejection> lackOfRoom(NodeId node) {
        return usage().lackOfRoom(config.nodes().list(), node);
    }
}
