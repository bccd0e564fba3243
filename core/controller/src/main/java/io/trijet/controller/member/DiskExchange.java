// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.report.ReportChannel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.log.DiskMonitor;

/// Sends this node's disk report to every other node once a second, and receives theirs. Owned by the first shard's
/// lane.
///
/// Nothing is sent before the first membership change: until then no replica moves, and members may run a version that
/// does not support the channel.
public final class DiskExchange implements Feature {
    private static final ReportChannel.Format<DiskReport> FORMAT = new ReportChannel.Format<>(
            "cluster disks", DiskReport::encode, DiskReport::decode, BrokerMetric.REQUESTS_MALFORMED);

    private final ShardContext context;
    private final DiskMonitor disk;
    private final DiskReports reports;
    private final ReportChannel<DiskReport> channel;

    public DiskExchange(ShardContext context, DiskMonitor disk, DiskReports reports) {
        this.context = context;
        this.disk = disk;
        this.reports = reports;
        channel = new ReportChannel<>(
                FORMAT,
                _ -> !context.config().nodes().list().isAsFormed(),
                context.environment().network(),
                context.meter());
    }

    @Override
    public void start() {
        channel.open(context.lane(), reports::report);
    }

    @Override
    public void everySecond() {
        var config = context.config();
        long total = disk.totalBytes();
        if (total <= 0) return;
        var own = DiskReport.of(total, disk.freeBytes(), reports.ownBytes());
        reports.report(config.self(), own);
        channel.sendToAll(config.otherIds(), own);
    }
}
