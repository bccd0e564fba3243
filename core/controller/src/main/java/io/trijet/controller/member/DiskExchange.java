// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.log.DiskMonitor;
import java.lang.foreign.MemorySegment;

/// Sends this node's disk report to every other node once a second, and receives theirs. Owned by the first shard's
/// lane.
///
/// Nothing is sent before the first membership change: until then no replica moves, and members may run a version that
/// does not support the channel.
public final class DiskExchange implements Feature {
    /// The network channel for disk reports. Its name cannot clash with a shard's.
    private static final String CHANNEL = "cluster disks";

    private final ShardContext context;
    private final DiskMonitor disk;
    private final DiskReports reports;
    private final Network network;

    public DiskExchange(ShardContext context, DiskMonitor disk, DiskReports reports) {
        this.context = context;
        this.disk = disk;
        this.reports = reports;
        network = context.environment().network();
    }

    @Override
    public void start() {
        network.onReceive(CHANNEL, context.lane(), this::received);
    }

    @Override
    public void everySecond() {
        var config = context.config();
        long total = disk.totalBytes();
        if (total <= 0) return;
        var own = DiskReport.of(total, disk.freeBytes(), reports.ownBytes());
        reports.report(config.self(), own);
        if (config.nodes().list().isAsFormed()) return;
        var bytes = own.encode();
        for (var member : config.members())
            if (!member.node().equals(config.self())) network.send(member.node(), CHANNEL, bytes, MemorySegment.NULL);
    }

    private void received(NodeId from, MemorySegment message) {
        DiskReport.decode(message)
                .ifPresentOrElse(
                        report -> reports.report(from, report),
                        () -> context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1));
    }
}
