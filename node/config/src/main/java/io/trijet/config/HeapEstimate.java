// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.shard.state.StateSize;
import java.util.Optional;
import java.util.stream.IntStream;

/// Estimates the heap whose memory budget lets a node reach its configured limits. Pure.
///
/// The sizes are those of `StateSizes` for names of 30 characters and eight queues per topic.
public final class HeapEstimate {
    private static final long TOPIC_BYTES = 144;
    private static final long GROUP_BYTES = 168;
    private static final long OFFSET_BYTES = 80;
    private static final long LOCK_BYTES = 216;

    private HeapEstimate() {}

    /// Estimates the heap needed for the configured maximum numbers of topics, groups, offsets and queue locks.
    /// Only ordered consumers take queue locks, and they are rare, so locks are counted only to the extent that the
    /// operator has raised their limit.
    private static long stateBytes(NodeConfig config) {
        var limits = config.limits();
        long locks = Math.max(0, limits.get(Limit.MAX_QUEUE_LOCKS) - Limit.MAX_QUEUE_LOCKS.standard());
        return TOPIC_BYTES * limits.get(Limit.MAX_TOPICS)
                + GROUP_BYTES * limits.get(Limit.MAX_SUBSCRIPTION_GROUPS)
                + (OFFSET_BYTES * limits.get(Limit.MAX_CONSUMER_OFFSETS) + LOCK_BYTES * locks) * replicaCount(config);
    }

    private static long clientHeapMebibytes(NodeConfig config) {
        var budget = MemoryBudget.standard();
        long perMebibyte = budget.limitBytes(MemoryShare.CLIENTS) / mebibytes(budget.heapBytes());
        return Math.ceilDiv(config.limits().get(Limit.MAX_REGISTERED_BYTES), perMebibyte);
    }

    /// Returns the number of shards that have a replica on this node. A node holds offsets and locks only for them.
    private static long replicaCount(NodeConfig config) {
        return IntStream.range(0, config.shards().size())
                .filter(shard -> config.nodes().hasReplica(shard, config.self()))
                .count();
    }

    /// Returns the required heap size (`-Xmx`) in MiB.
    public static long mebibytes(NodeConfig config) {
        return Math.max(StateSize.heapMebibytes(stateBytes(config)), clientHeapMebibytes(config));
    }

    /// Returns a warning with the settings to change if the heap is too small; otherwise empty.
    public static Optional<String> shortage(NodeConfig config, long heapBytes) {
        long needed = mebibytes(config);
        if (needed <= StateSize.optionMebibytes(heapBytes)) return Optional.empty();
        return Optional.of("a node needs " + needed + " MiB of heap for its configured limits and has "
                + mebibytes(heapBytes) + ": set TRIJET_NODE_HEAP=" + needed
                + "m, or lower max-consumer-offsets, max-queue-locks, max-topics or max-subscription-groups");
    }

    private static long mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1L << 20);
    }
}
