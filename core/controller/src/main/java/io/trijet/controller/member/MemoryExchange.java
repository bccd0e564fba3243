// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.controller.log.ClusterLog;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMemory;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends this node's `MemoryReport` to every other node once a second, and passes theirs to `StateMemory`. Owned by the
/// first shard's lane.
///
/// The first shard's leader records each node's limit as a key value, so that it also applies while the node is down.
/// A node of an earlier version drops the reports and sends none: it is taken to have this node's limit.
public final class MemoryExchange implements Feature {
    /// The network channel for memory reports. Its name cannot clash with a shard's.
    private static final String CHANNEL = "cluster memory";

    /// The age at which a report becomes stale: it may then come from a process that has ended, or from a former
    /// leader.
    private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private record Limited(long bytes, long reportedNanos) {}

    private final ShardContext context;
    private final NodeConfig config;
    private final ClusterLog log;
    private final ShardLeaders leads;
    private final StateMemory memory;
    private final Network network;
    private final Map<NodeId, Limited> limits = new HashMap<>();
    private final long[] shardReportedNanos = new long[NodeConfig.MAX_SHARDS];

    public MemoryExchange(ShardContext context, ClusterLog log, ShardLeaders leads, StateMemory memory) {
        this.context = context;
        this.log = log;
        this.leads = leads;
        this.memory = memory;
        config = context.config();
        network = context.environment().network();
    }

    @Override
    public void start() {
        network.onReceive(CHANNEL, context.lane(), this::received);
        memory.whenGrown(() -> context.lane().post(this::send));
        publishPeers();
    }

    @Override
    public void everySecond() {
        limits.keySet().retainAll(config.memberIds());
        limits.put(
                config.self(), new Limited(memory.limitBytes(), context.clock().nanos()));
        for (int shard = 0; shard < config.shards().size(); shard++) {
            boolean isOutdated = leads.of(shard).isHere() || !isFresh(shardReportedNanos[shard]);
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
        var report = new MemoryReport(memory.limitBytes(), led).encode();
        others().forEach(node -> network.send(node, CHANNEL, report, MemorySegment.NULL));
    }

    private void received(NodeId from, MemorySegment message) {
        MemoryReport.decode(message)
                .ifPresentOrElse(
                        report -> received(from, report),
                        () -> context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1));
    }

    private void received(NodeId from, MemoryReport report) {
        long now = context.clock().nanos();
        report.ledBytes().forEach((shard, bytes) -> {
            memory.setReported(shard, bytes);
            shardReportedNanos[shard] = now;
        });
        var before = limits.put(from, new Limited(report.limitBytes(), now));
        if (before == null || before.bytes != report.limitBytes()) publishPeers();
    }

    private void publishPeers() {
        memory.setPeers(others().map(node -> new StateMemory.Peer(node, limitOf(node), shardsOf(node)))
                .toList());
    }

    private long limitOf(NodeId node) {
        var last = limits.get(node);
        if (last != null && isFresh(last.reportedNanos)) return last.bytes;
        var text = recorded().getOrDefault(node.name(), "");
        if (NUMBER.matcher(text).matches()) return Long.parseLong(text);
        return last == null ? memory.limitBytes() : last.bytes;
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
            var last = limits.get(member.node());
            if (last == null || !isFresh(last.reportedNanos)) continue;
            var text = Long.toString(last.bytes);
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

    private Stream<NodeId> others() {
        return config.members().stream().map(NodeConfig.Member::node).filter(node -> !node.equals(config.self()));
    }

    private boolean isFresh(long reportedNanos) {
        return context.clock().nanos() - reportedNanos < FRESH_NANOS;
    }
}
