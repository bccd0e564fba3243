// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// The nodes' disk usage, both current and as projected for a node list. Pure.
///
/// No replica may fill a disk beyond `maxPercent`, where retention starts to delete messages early. A node without a
/// report passes every check.
record DiskUsage(SortedMap<NodeId, DiskReport> reports, int maxPercent) {
    /// The amount of missing replica data, as a fraction of the disk, that the free space check ignores. Even
    /// replicas that are in sync differ slightly in size.
    private static final double NEGLIGIBLE = 0.01;

    private static final double MIB = 1 << 20, GIB = 1 << 30;

    /// Returns the numbers of all shards.
    IntStream shards() {
        return IntStream.range(
                0,
                reports.values().stream()
                        .mapToInt(report -> report.shardBytes().size())
                        .max()
                        .orElse(0));
    }

    /// Returns the size of a complete replica of the shard: the largest that any node reports.
    long bytesOf(int shard) {
        return reports.values().stream()
                .mapToLong(report -> report.bytesOf(shard))
                .max()
                .orElse(0);
    }

    /// Returns the used fraction of the node's disk once it holds exactly the replicas that the list assigns to it.
    double share(NodeList list, NodeId node) {
        var report = Objects.requireNonNull(reports.get(node));
        long given = shards().filter(shard -> !list.hasReplica(shard, node))
                .mapToLong(report::bytesOf)
                .sum();
        return (double) (report.usedBytes() + comingBytes(list, node, report) - given) / report.totalBytes();
    }

    private long comingBytes(NodeList list, NodeId node, DiskReport report) {
        return shards().filter(shard -> list.hasReplica(shard, node))
                .mapToLong(shard -> bytesOf(shard) - report.bytesOf(shard))
                .sum();
    }

    /// Returns an error if a node lacks space for a replica that `next` assigns to it; otherwise empty.
    Optional<NodeListRejection> objection(NodeList before, NodeList next) {
        return next.present().stream()
                .map(NodeList.Listed::node)
                .filter(node -> !before.isPresent(node)
                        || shards().anyMatch(shard -> next.hasReplica(shard, node) && !before.hasReplica(shard, node)))
                .flatMap(node -> lackOfRoom(next, node).stream())
                .findFirst();
    }

    /// Returns an error if the node lacks space for the replicas it has yet to copy. Outgoing replicas do not count
    /// as free space, because they are deleted only after other nodes have copied them.
    Optional<NodeListRejection> lackOfRoom(NodeList list, NodeId node) {
        var report = reports.get(node);
        if (report == null) return Optional.empty();
        long coming = comingBytes(list, node, report);
        long room = Math.max(0, report.totalBytes() / 100 * maxPercent - report.usedBytes());
        if (coming <= room || coming < NEGLIGIBLE * report.totalBytes()) return Optional.empty();
        return Optional.of(NodeListRejection.Kind.NO_ROOM.because(
                node + " must copy " + text(coming) + " but has space for only " + text(room) + " before its disk is "
                        + maxPercent + " % full: give it a larger disk, add nodes first,"
                        + " or lower retention, which deletes older messages"));
    }

    private static String text(long bytes) {
        return bytes < GIB
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / MIB)
                : String.format(Locale.ROOT, "%.1f GiB", bytes / GIB);
    }
}
