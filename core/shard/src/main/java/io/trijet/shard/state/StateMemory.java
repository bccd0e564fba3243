// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Tracks the memory that the replicated state of all shards takes on this node, and the other nodes' capacity for it.
///
/// Any thread may read. Each shard's lane reports its own state, and the first shard's lane reports the other nodes.
public final class StateMemory {
    /// The key-value namespace that maps each node's name to its state limit in bytes.
    public static final String NAMESPACE = "trijet.state-limits";

    /// The growth of a shard's state that is reported to the other nodes immediately, instead of with the next
    /// periodic report: 1/64 of the smallest of their state memory limits.
    private static final int NOTIFIED_FRACTION = 64;

    /// The state size that a node may reach by taking over a lost replica, as a percentage of its state memory
    /// limit. It exceeds 100, because a missing replica is worse than having to reject requests that add state.
    private static final int REPAIR_PERCENT = 150;

    /// Another node, with its state limit and a bitmap of the shards that it replicates.
    public record Peer(NodeId node, long limitBytes, int shards) {
        boolean hasReplica(int shard) {
            return (shards >> shard & 1) != 0;
        }
    }

    /// A node's capacity for more state. `freeBytes` is negative if the node exceeds its limit.
    record Room(NodeId node, long limitBytes, long freeBytes) {}

    private final NodeConfig config;
    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final List<Part> parts =
            Stream.generate(Part::new).limit(NodeConfig.MAX_SHARDS).toList();
    private volatile List<Peer> peers = List.of();
    private volatile long notifiedStepBytes = Long.MAX_VALUE;
    private volatile Runnable whenGrown = () -> {};

    /// The memory usage of one shard.
    private static final class Part {
        volatile BrokerState state = new BrokerState();
        volatile long transactionBytes;
        volatile long bytes;

        /// The state size reported by the shard's leader, if that is another node.
        volatile long reportedBytes;

        long notifiedBytes;

        long knownBytes() {
            return Math.max(bytes, reportedBytes);
        }
    }

    public StateMemory(NodeConfig config, MemoryBudget budget) {
        this.config = config;
        this.budget = budget;
        account = budget.open(MemoryHolder.REPLICATED_STATE);
    }

    /// Returns this node's memory limit for replicated state.
    public long limitBytes() {
        return budget.limitBytes(MemoryShare.STATE);
    }

    /// Returns the smallest heap size among the nodes that replicate the shard.
    public long smallestHeapBytes(int shard) {
        long limit = limitBytes();
        for (var peer : peers) if (peer.hasReplica(shard)) limit = Math.min(limit, peer.limitBytes);
        return MemoryShare.STATE.heapBytesFor(limit);
    }

    /// Returns the state size of this node's replica of the shard.
    public long bytes(int shard) {
        return parts.get(shard).bytes;
    }

    /// Sets the listener that is called when a shard's state has grown so much that its size should be reported to
    /// the other nodes immediately. It runs on that shard's lane.
    public void whenGrown(Runnable listener) {
        whenGrown = listener;
    }

    public void setPeers(List<Peer> all) {
        peers = List.copyOf(all);
        notifiedStepBytes = all.stream().mapToLong(Peer::limitBytes).min().orElse(Long.MAX_VALUE) / NOTIFIED_FRACTION;
    }

    /// Records the state size reported by the shard's leader. This node's replica may lag or not exist.
    public void setReported(int shard, long bytes) {
        parts.get(shard).reportedBytes = bytes;
    }

    /// Returns a warning with the recommended heap size if this node's state exceeds its part of the memory budget.
    public Optional<String> warning() {
        return account.hasRoom(0) ? Optional.empty() : Optional.of(size().advice());
    }

    /// Records a shard's new state. If it nearly exhausts the heap, throws an `OutOfMemoryError` that recommends a
    /// heap size, before the JVM throws one that does not.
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

    /// Returns the state size that this node holds now, and the size that it will have once its replicas have
    /// caught up.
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

    /// Returns the state memory of the node that has the least free, among the replicas of a shard. `led` is the
    /// number of the shard, which this node must lead.
    Room room(int led) {
        int count = config.shards().size();
        long free = limitBytes();
        for (int shard = 0; shard < count; shard++) free -= isKept(shard) ? knownBytes(shard, led) : bytes(shard);
        var least = new Room(config.self(), limitBytes(), free);
        for (var peer : peers) {
            if (!peer.hasReplica(led)) continue;
            free = peer.limitBytes;
            for (int shard = 0; shard < count; shard++) if (peer.hasReplica(shard)) free -= knownBytes(shard, led);
            if (free < least.freeBytes) least = new Room(peer.node, peer.limitBytes, free);
        }
        return least;
    }

    /// Returns an objection if the new node list, `next`, assigns a node more replicas than fit in its memory;
    /// otherwise empty. A node that is not a member yet has reported no limit, and passes the check.
    public Optional<HeapTooSmall> placementError(NodeList before, NodeList next) {
        var limits = new TreeMap<>(Map.of(config.self(), limitBytes()));
        for (var peer : peers) limits.put(peer.node, peer.limitBytes);
        boolean isRepair = !before.with(NodeList.Role.AWAY).containsAll(next.with(NodeList.Role.AWAY));
        for (var limit : limits.entrySet()) {
            var node = limit.getKey();
            long bytes = placedBytes(next, node);
            long maxBytes = isRepair ? limit.getValue() / 100 * REPAIR_PERCENT : limit.getValue();
            if (next.isPresent(node) && bytes > Math.max(maxBytes, placedBytes(before, node)))
                return Optional.of(new HeapTooSmall(node, bytes));
        }
        return Optional.empty();
    }

    private long placedBytes(NodeList list, NodeId node) {
        long bytes = 0;
        for (int shard = 0; shard < config.shards().size(); shard++)
            if (list.hasReplica(shard, node)) bytes += parts.get(shard).knownBytes();
        return bytes;
    }

    private long knownBytes(int shard, int led) {
        var part = parts.get(shard);
        return shard == led ? part.bytes : part.knownBytes();
    }

    private boolean isKept(int shard) {
        return config.nodes().hasReplica(shard, config.self());
    }

    BrokerState state(int shard) {
        return parts.get(shard).state;
    }

    /// Returns the memory for the group's unacknowledged messages on all shards of this node.
    long deliveryBytes(String group) {
        long bytes = 0;
        for (var part : parts) bytes += part.state.deliveryBytes(group);
        return bytes;
    }

    /// Returns the number of groups with unacknowledged messages, summed over this node's shards.
    int backlogCount() {
        int count = 0;
        for (var part : parts)
            count += part.state.deliveries().byGroup().byName().size();
        return count;
    }

    /// Counts a rejection for lack of state memory, and returns the error message for the client.
    String reject() {
        return account.reject();
    }
}
