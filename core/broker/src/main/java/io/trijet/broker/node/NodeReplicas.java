// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// The replicas of one node, ordered by shard number, and the operations that apply to all of them.
///
/// Readable from any thread. Later replicas are added on the first shard's lane.
public final class NodeReplicas {
    private final NodeParts node;
    private final NodeConfig config;
    private final NodeDirectory directory;
    private final Membership atStart;
    private final ReplicationOpener opener;
    private volatile List<ReplicaHandle> all = List.of();
    private volatile boolean isShuttingDown;

    /// Opens and recovers the logs, blocking on disk I/O.
    public NodeReplicas(NodeParts node, NodeDirectory directory, Membership atStart, ReplicationOpener opener)
            throws IOException {
        this.node = node;
        this.directory = directory;
        this.atStart = atStart;
        this.opener = opener;
        config = node.config();
        var opened = new ArrayList<ReplicaHandle>();
        for (var shard : config.shards()) opened.add(open(shard, opened.size()));
        publish(List.copyOf(opened));
        node.cluster().nodes().onChange(this::notifyNodes);
    }

    private ReplicaHandle open(String shard, int number) throws IOException {
        var now = Membership.numbered(
                config.clusterId(),
                config.self(),
                atStart.directoryId(),
                config.nodes().numbered(),
                atStart.initialMembers());
        return new ReplicaHandle(
                new ShardAssembly(node, shard, number, directory.members(number, now), opener).build());
    }

    private void publish(List<ReplicaHandle> replicas) {
        all = replicas;
        node.requests().forwarder().open(replicas);
        node.requests().router().open(replicas);
    }

    /// Formats and opens the log of the next shard, blocking on disk I/O. The replica is not visible until `add` is
    /// called.
    ReplicaHandle create(String shard, int number) throws IOException {
        // Otherwise the next start would reject the directory.
        if (!node.cluster().nodes().isStored(shard)) throw new IOException("the node list was not written");
        directory.add(shard, number);
        return open(shard, number);
    }

    /// Starts and publishes a new replica, on the first shard's lane. Returns false if the node is shutting down.
    ///
    /// The order matters: the replica can start only once its name is registered, and must start before it receives
    /// any call.
    boolean add(String shard, ReplicaHandle replica) {
        if (isShuttingDown) {
            replica.close();
            return false;
        }
        config.names().add(shard);
        replica.startBeforeAnyCall();
        publish(Stream.concat(all.stream(), Stream.of(replica)).toList());
        notifyNodes();
        first().shardAdded();
        return true;
    }

    public void start() {
        all.forEach(ReplicaHandle::start);
        bootstrapAddedShards();
    }

    private void notifyNodes() {
        var numbered = config.nodes().numbered();
        node.detector().updateMembers(numbered, config.preferredLeaderOf(0));
        for (var replica : all) replica.updateMembers(numbered, config.preferredLeaderOf(replica.number()));
        bootstrapAddedShards();
    }

    /// Sets the initial voters of each shard that was added after the cluster was formed.
    private void bootstrapAddedShards() {
        for (var replica : all)
            config.added()
                    .of(replica.number())
                    .map(AddedShard::initialVoters)
                    .filter(founders -> !founders.isEmpty())
                    .ifPresent(replica::bootstrap);
    }

    public List<ReplicaHandle> all() {
        return all;
    }

    /// Returns the warnings about forced recoveries that need an operator's attention.
    public List<String> warnings() {
        return all.stream()
                .flatMap(replica -> replica.status().stream())
                .flatMap(status -> warning(status.shard().replication()).stream())
                .toList();
    }

    private static Optional<String> warning(ReplicationView shard) {
        var recovery = shard.recovery();
        if (!recovery.conflict().isEmpty())
            return Optional.of(shard.shard() + " is stopped on this node: " + recovery.conflict());
        if (recovery.isRestored()) return Optional.empty();
        return Optional.of(shard.shard() + " had a forced recovery, and only "
                + new TreeSet<>(shard.voters().now())
                + " must have a message before it is acknowledged: start or replace the other nodes");
    }

    public ReplicaHandle first() {
        return all.getFirst();
    }

    public ReplicaHandle named(String shard) {
        int number = config.shardNumber(shard);
        if (number < 0 || number >= all.size())
            throw new IllegalArgumentException(
                    "broker name " + shard + " does not exist on this node, which has " + config.shards());
        return all.get(number);
    }

    /// Runs an asynchronous task on every replica, and then `whenAllDone` on the lane of the replica that finishes
    /// last.
    public void forAll(BiConsumer<ReplicaHandle, Runnable> task, Runnable whenAllDone) {
        var replicas = all;
        var missing = new AtomicInteger(replicas.size());
        for (var replica : replicas) {
            task.accept(replica, () -> {
                if (missing.decrementAndGet() == 0) whenAllDone.run();
            });
        }
    }

    public void drain(Runnable whenDrained) {
        isShuttingDown = true;
        forAll(ReplicaHandle::drain, whenDrained);
    }

    public void close() {
        isShuttingDown = true;
        all.forEach(ReplicaHandle::close);
    }
}
