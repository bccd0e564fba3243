// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node's account of the replicated state of all its shards, and what it knows of the other nodes' room for it.
///
/// Any thread may read. Each shard's lane reports its own state, and the first shard's lane reports the other nodes.
public final class StateMemory {
    /// The namespace of key values that has each node's limit in bytes under its name.
    public static final String NAMESPACE = "trijet.state-limits";

    /// The other nodes are notified early when a shard has grown by this fraction of the smallest limit.
    private static final int NOTIFIED_FRACTION = 64;

    /// A repair may fill a node's share so far: a missing replica is worse than new state that is busy.
    private static final int REPAIR_PERCENT = 150;

    /// Another node: how much state it can hold, and the shards of which it has a replica, one bit for each.
    public record Peer(NodeId node, long limitBytes, int shards) {
        boolean keeps(int shard) {
            return (shards >> shard & 1) != 0;
        }
    }

    /// The room that a node has for more state. `freeBytes` is negative beyond its limit.
    record Room(NodeId node, long limitBytes, long freeBytes) {}

    private final NodeConfig config;
    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final List<Part> parts =
            Stream.generate(Part::new).limit(NodeConfig.MAX_SHARDS).toList();
    private volatile List<Peer> peers = List.of();
    private volatile long notifiedStepBytes = Long.MAX_VALUE;
    private volatile Runnable whenGrown = () -> {};

    /// One shard's part of the account.
    private static final class Part {
        volatile BrokerState state = new BrokerState();
        volatile long transactionBytes;
        volatile long bytes;

        /// By the shard's leader, if that is another node.
        volatile long reportedBytes;

        long notifiedBytes;

        long knownBytes() {
            return Math.max(bytes, reportedBytes);
        }
    }

    public StateMemory(NodeConfig config, MemoryBudget budget) {
        this.config = config;
        this.budget = budget;
        account = budget.open(MemoryShare.STATE);
    }

    /// How much state this node can hold.
    public long limitBytes() {
        return budget.limitBytes(MemoryShare.STATE);
    }

    /// The smallest heap among the nodes with a replica of the shard.
    public long smallestHeapBytes(int shard) {
        long limit = limitBytes();
        for (var peer : peers) if (peer.keeps(shard)) limit = Math.min(limit, peer.limitBytes);
        return MemoryShare.STATE.heapBytesFor(limit);
    }

    /// The size of this node's replica.
    public long bytes(int shard) {
        return parts.get(shard).bytes;
    }

    /// `listener` is called on a shard's lane when the other nodes should not wait for the next report.
    public void whenGrown(Runnable listener) {
        whenGrown = listener;
    }

    public void setPeers(List<Peer> all) {
        peers = List.copyOf(all);
        notifiedStepBytes = all.stream().mapToLong(Peer::limitBytes).min().orElse(Long.MAX_VALUE) / NOTIFIED_FRACTION;
    }

    /// The shard's size at its leader. This node's replica may be behind, or it has none.
    public void setReported(int shard, long bytes) {
        parts.get(shard).reportedBytes = bytes;
    }

    /// Says what to set if this node's state is beyond its share.
    public Optional<String> warning() {
        return account.hasRoom(0) ? Optional.empty() : Optional.of(size().advice());
    }

    /// Throws `OutOfMemoryError` with the heap to set, shortly before the JVM would throw one without it.
    void setState(int shard, BrokerState state) {
        var part = parts.get(shard);
        part.state = state;
        update(part);
        if (!account.hasRoom(0) && !size().canBeLoaded(budget.heapBytes())) throw new OutOfMemoryError(size().advice());
    }

    void setTransactions(int shard, long bytes) {
        var part = parts.get(shard);
        if (part.transactionBytes == bytes) return;
        part.transactionBytes = bytes;
        update(part);
    }

    private void update(Part part) {
        long bytes = part.state.bytes() + part.transactionBytes;
        account.reserve(bytes - part.bytes);
        part.bytes = bytes;
        part.notifiedBytes = Math.min(part.notifiedBytes, bytes);
        if (bytes - part.notifiedBytes <= notifiedStepBytes) return;
        part.notifiedBytes = bytes;
        whenGrown.run();
    }

    /// What this node holds, and what it will have once its replicas have caught up.
    StateSize size() {
        long bytes = 0;
        long held = 0;
        for (int shard = 0; shard < config.shards().size(); shard++) {
            var part = parts.get(shard);
            bytes += isKept(shard) ? part.knownBytes() : part.bytes;
            held += part.state.heldBytes() + part.transactionBytes;
        }
        return new StateSize(bytes, held);
    }

    /// The room of the fullest node that has a replica of a shard which this node leads.
    Room room(int led) {
        int count = config.shards().size();
        long free = limitBytes();
        for (int shard = 0; shard < count; shard++) free -= isKept(shard) ? knownBytes(shard, led) : bytes(shard);
        var least = new Room(config.self(), limitBytes(), free);
        for (var peer : peers) {
            if (!peer.keeps(led)) continue;
            free = peer.limitBytes;
            for (int shard = 0; shard < count; shard++) if (peer.keeps(shard)) free -= knownBytes(shard, led);
            if (free < least.freeBytes) least = new Room(peer.node, peer.limitBytes, free);
        }
        return least;
    }

    /// Why a node cannot hold the state of the replicas that `next` adds to its own; empty if all can. A node that is
    /// not a member yet has reported no limit, and passes.
    public Optional<String> objection(NodeList before, NodeList next) {
        var limits = new TreeMap<>(Map.of(config.self(), limitBytes()));
        for (var peer : peers) limits.put(peer.node, peer.limitBytes);
        boolean isRepair = !before.with(NodeList.Role.AWAY).containsAll(next.with(NodeList.Role.AWAY));
        for (var limit : limits.entrySet()) {
            var node = limit.getKey();
            long bytes = placedBytes(next, node);
            long maxBytes = isRepair ? limit.getValue() / 100 * REPAIR_PERCENT : limit.getValue();
            if (next.isPresent(node) && bytes > Math.max(maxBytes, placedBytes(before, node)))
                return Optional.of(node + " would have more replicated state than its heap can hold: restart it with"
                        + " TRIJET_NODE_HEAP=" + StateSize.heapMebibytes(bytes) + "m, or add nodes first");
        }
        return Optional.empty();
    }

    private long placedBytes(NodeList list, NodeId node) {
        long bytes = 0;
        for (int shard = 0; shard < config.shards().size(); shard++)
            if (list.keeps(shard, node)) bytes += parts.get(shard).knownBytes();
        return bytes;
    }

    private long knownBytes(int shard, int led) {
        var part = parts.get(shard);
        return shard == led ? part.bytes : part.knownBytes();
    }

    private boolean isKept(int shard) {
        return config.nodes().keeps(shard, config.self());
    }

    BrokerState state(int shard) {
        return parts.get(shard).state;
    }

    /// For the group's unacknowledged messages on all shards of this node.
    long deliveryBytes(String group) {
        long bytes = 0;
        for (var part : parts) bytes += part.state.deliveryBytes(group);
        return bytes;
    }

    /// Groups that have unacknowledged messages, counted on each shard of this node.
    int backlogCount() {
        int count = 0;
        for (var part : parts)
            count += part.state.deliveries().byGroup().byName().size();
        return count;
    }

    /// See `MemoryBudget.reject`.
    String reject() {
        return account.reject();
    }
}
