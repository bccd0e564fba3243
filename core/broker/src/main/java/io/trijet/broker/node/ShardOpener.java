// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the shards that are added to the cluster while this node runs, one at a time.
///
/// Opening blocks on the disk, so it runs on no lane of the node: the node's host is notified through `onDue` and calls
/// `open` on its own thread, which owns this object. After a disk failure nothing more is attempted; the node continues
/// with the shards that it has.
public final class ShardOpener {
    private static final Logger LOG = LoggerFactory.getLogger(ShardOpener.class);

    private final NodeParts node;
    private final NodeConfig config;
    private final NodeReplicas replicas;
    private final Lane first;
    private volatile Runnable listener = () -> {};
    /// The number of shards that have been opened, including failed attempts.
    private int count;
    /// The human-readable reason why a shard cannot be opened, or an empty string. Read by any thread.
    private volatile String warning = "";

    /// A shard of the cluster that this process has not opened yet.
    public record MissingShard(String name, int number) {}

    public ShardOpener(NodeParts node, NodeReplicas replicas) {
        this.node = node;
        this.replicas = replicas;
        config = node.config();
        first = node.environment().lanes().apply(config.shards().getFirst());
        count = config.shards().size();
        node.cluster().nodes().onChange(this::reportIfDue);
    }

    /// Registers a callback that runs on a lane whenever `next` may return a shard. Call this after the node has
    /// started.
    public void onDue(Runnable whenDue) {
        listener = whenDue;
        first.post(this::reportIfDue);
    }

    private void reportIfDue() {
        if (!config.added().unopened().isEmpty()) listener.run();
    }

    /// Returns the shard to open next. Returns empty if there is none, or if the previous shard is not in service
    /// yet.
    public Optional<MissingShard> next() {
        var added = config.added();
        boolean isBusy = count > added.shards().size();
        return added.unopened().stream().findFirst().filter(_ -> !isBusy).map(name -> new MissingShard(name, count));
    }

    /// Opens a shard, blocking on disk I/O. `whenServed` is called on a lane once the node serves the shard.
    public void open(MissingShard shard, Consumer<MissingShard> whenServed) {
        count++;
        warning = "";
        try {
            var replica = replicas.create(shard.name, shard.number);
            first.post(() -> {
                if (!replicas.add(shard.name, replica)) return;
                LOG.info("broker name opened broker={} node={}", shard.name, config.self());
                whenServed.accept(shard);
                reportIfDue();
            });
        } catch (IOException e) {
            reportFailure(shard, e.getMessage() + ": check its disk, and restart it");
        }
    }

    /// Records and logs that the shard cannot be opened. `why` gives the reason and the remedy.
    public void reportFailure(MissingShard shard, String why) {
        var now = "the cluster has " + shard.name + ", which this node cannot open: " + why;
        if (now.equals(warning)) return;
        warning = now;
        node.environment().meter().add(BrokerMetric.NAMES_NOT_OPENED, 1);
        LOG.error("{}", now);
    }

    /// Returns the live nodes that have not opened the given shard yet. Thread-safe.
    public List<NodeId> nodesWithout(int shardNumber) {
        return node.detector().all().entrySet().stream()
                .filter(member -> member.getValue().state() == MemberHealth.State.ALIVE)
                .map(Map.Entry::getKey)
                .filter(member -> shardCount(member) <= shardNumber)
                .toList();
    }

    private int shardCount(NodeId member) {
        return member.equals(config.self())
                ? replicas.all().size()
                : node.detector().claims(member).size();
    }

    /// Returns a warning for the operator if a shard cannot be opened. Thread-safe.
    public Optional<String> warning() {
        return Optional.of(warning).filter(why -> !why.isEmpty());
    }
}
