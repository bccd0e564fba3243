// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.controller.log.ClusterLog;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.report.LatestReports;
import io.trijet.replication.report.ReportChannel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMemory;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Sends this node's `MemoryReport` to every other node once a second, and passes theirs to `StateMemory`. Owned by the
/// first shard's lane.
///
/// The first shard's leader records each node's limit as a key value, so that it also applies while the node is down.
/// A node of an earlier version drops the reports and sends none: it is taken to have this node's limit.
public final class MemoryExchange implements Feature {
    private static final ReportChannel.Format<MemoryReport> FORMAT = new ReportChannel.Format<>(
            "cluster memory", MemoryReport::encode, MemoryReport::decode, BrokerMetric.REQUESTS_MALFORMED);

    /// The age at which a report becomes stale: it may then come from a process that has ended, or from a former
    /// leader.
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final ShardContext context;
    private final NodeConfig config;
    private final ClusterLog log;
    private final ShardLeaders leads;
    private final StateMemory memory;
    private final ReportChannel<MemoryReport> channel;
    private final LatestReports<Long> limits;
    private final long[] shardReportedNanos = new long[NodeConfig.MAX_SHARDS];

    public MemoryExchange(ShardContext context, ClusterLog log, ShardLeaders leads, StateMemory memory) {
        this.context = context;
        this.log = log;
        this.leads = leads;
        this.memory = memory;
        config = context.config();
        channel = new ReportChannel<>(
                FORMAT, ReportChannel.EVERY_VERSION, context.environment().network(), context.meter());
        limits = new LatestReports<>(context.clock(), MAX_AGE);
    }

    @Override
    public void start() {
        channel.open(context.lane(), this::received);
        memory.whenGrown(() -> context.lane().post(this::send));
        publishPeers();
    }

    @Override
    public void everySecond() {
        limits.removeStaleExcept(config.memberIds());
        limits.put(config.self(), memory.limitBytes());
        for (int shard = 0; shard < config.shards().size(); shard++) {
            boolean isOutdated = leads.of(shard).isHere() || !limits.isFresh(shardReportedNanos[shard]);
            if (isOutdated && config.nodes().hasReplica(shard, config.self())) memory.setReported(shard, 0);
        }
        publishPeers();
        send();
        boolean isUpgraded = log.level().current() >= FeatureLevel.OWNERSHIP;
        if (isUpgraded && log.leadership().isHere() && config.members().size() > 1) record();
    }

    private void send() {
        var led = new TreeMap<Integer, Long>();
        for (int shard = 0; shard < config.shards().size(); shard++)
            if (leads.of(shard).isHere()) led.put(shard, memory.bytes(shard));
        channel.sendToAll(config.otherIds(), new MemoryReport(memory.limitBytes(), led));
    }

    private void received(NodeId from, MemoryReport report) {
        long now = context.clock().nanos();
        report.ledBytes().forEach((shard, bytes) -> {
            memory.setReported(shard, bytes);
            shardReportedNanos[shard] = now;
        });
        var before = limits.put(from, report.limitBytes());
        if (before.isEmpty() || before.get() != report.limitBytes()) publishPeers();
    }

    private void publishPeers() {
        memory.setPeers(config.otherIds().stream()
                .map(node -> new StateMemory.Peer(node, limitOf(node), shardsOf(node)))
                .toList());
    }

    private long limitOf(NodeId node) {
        var fresh = limits.fresh(node);
        if (fresh.isPresent()) return fresh.get();
        var text = recorded().getOrDefault(node.name(), "");
        if (NUMBER.matcher(text).matches()) return Long.parseLong(text);
        return limits.last(node).orElseGet(memory::limitBytes);
    }

    private int shardsOf(NodeId node) {
        int shards = 0;
        for (int shard = 0; shard < config.shards().size(); shard++)
            if (config.nodes().hasReplica(shard, node)) shards |= 1 << shard;
        return shards;
    }

    private void record() {
        var gone = new TreeMap<>(recorded());
        for (var member : config.members()) {
            var name = member.node().name();
            var before = gone.remove(name);
            var fresh = limits.fresh(member.node());
            if (fresh.isEmpty()) continue;
            var text = Long.toString(fresh.get());
            if (!text.equals(before)) propose(new StateChange.KeyValuePut(StateMemory.NAMESPACE, name, text));
        }
        for (var name : gone.keySet()) propose(new StateChange.KeyValueDeleted(StateMemory.NAMESPACE, name));
    }

    private void propose(StateChange change) {
        log.machine().propose(change, AppendListener.NOBODY);
    }

    private SortedMap<String, String> recorded() {
        return log.machine().state().keyValues(StateMemory.NAMESPACE);
    }
}
