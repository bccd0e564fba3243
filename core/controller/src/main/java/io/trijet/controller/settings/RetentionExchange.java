// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.settings;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.NodeReport;
import io.trijet.controller.log.ClusterLog;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.report.ReportChannel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.StateChange;
import java.util.Map;

/// Sends this node's retention settings and disk state to every other node once a second, and receives theirs. The
/// leader of the first shard records the settings in its log. Owned by the first shard's lane.
public final class RetentionExchange implements Feature {
    private static final ReportChannel.Format<NodeReport> FORMAT = new ReportChannel.Format<>(
            "cluster retention", NodeReport::encode, NodeReport::decode, BrokerMetric.REQUESTS_MALFORMED);

    private final ShardContext context;
    private final ClusterLog log;
    private final FailureDetector detector;
    private final ClusterRetention retention;
    private final ReportChannel<NodeReport> channel;

    public RetentionExchange(
            ShardContext context, ClusterLog log, FailureDetector detector, ClusterRetention retention) {
        this.context = context;
        this.log = log;
        this.detector = detector;
        this.retention = retention;
        channel = new ReportChannel<>(
                FORMAT, this::readsReports, context.environment().network(), context.meter());
    }

    @Override
    public void start() {
        channel.open(context.lane(), retention::received);
    }

    @Override
    public void everySecond() {
        retention.observe(detector.all().entrySet().stream()
                .filter(member -> member.getValue().state() == MemberHealth.State.DOWN)
                .map(Map.Entry::getKey)
                .toList());
        channel.sendToAll(context.config().otherIds(), retention.ownReport());
        record();
    }

    private boolean readsReports(NodeId node) {
        return isUpgraded() || log.replication().supportsLevel(node, FeatureLevel.OWNERSHIP);
    }

    /// Appends changes of the nodes' retention settings to the log, if this node is the leader. A single-node
    /// cluster skips this, unless its log already has such settings.
    private void record() {
        if (!isUpgraded() || !log.leadership().isHere()) return;
        var table = log.machine().state().catalog().settings();
        if (context.config().members().size() == 1
                && table.of(ClusterRetention.FILES_SCOPE).isEmpty()) return;
        retention
                .unrecorded(table)
                .map(files -> new StateChange.SettingsChanged(
                        table.version() + 1, ClusterRetention.FILES_SCOPE, files.set(), files.removed()))
                .ifPresent(change -> log.machine().propose(change, AppendListener.NOBODY));
    }

    private boolean isUpgraded() {
        return log.level().current() >= FeatureLevel.OWNERSHIP;
    }
}
