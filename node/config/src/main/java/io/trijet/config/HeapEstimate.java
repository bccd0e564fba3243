// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.shard.config.Limit;
import io.trijet.shard.config.NodeConfig;
import java.util.Optional;
import java.util.stream.IntStream;

/// Estimates the heap that a node needs if its limits are reached: topics, consumer groups, offsets, locks and
/// clients. Pure.
///
/// The sizes were measured with names of 30 characters, eight queues per topic, and the compact object headers
/// that the launcher uses.
public final class HeapEstimate {
    /// Requests and answers in progress, and the classes themselves.
    private static final long BASE_BYTES = 48L << 20;

    private static final long TOPIC_BYTES = 130;
    private static final long GROUP_BYTES = 250;
    private static final long OFFSET_BYTES = 90;

    private HeapEstimate() {}

    static long bytes(NodeConfig config) {
        var limits = config.limits();
        long ofQueues = OFFSET_BYTES * (limits.get(Limit.MAX_CONSUMER_OFFSETS) + limits.get(Limit.MAX_QUEUE_LOCKS));
        return BASE_BYTES
                + TOPIC_BYTES * limits.get(Limit.MAX_TOPICS)
                + GROUP_BYTES * limits.get(Limit.MAX_SUBSCRIPTION_GROUPS)
                + ofQueues * keptCount(config)
                + limits.get(Limit.MAX_REGISTERED_BYTES);
    }

    /// A node has the offsets and locks of those broker names only whose messages it keeps.
    private static long keptCount(NodeConfig config) {
        return IntStream.range(0, config.shards().size())
                .filter(shard -> config.nodes().keeps(shard, config.self()))
                .count();
    }

    public static long mebibytes(NodeConfig config) {
        return mebibytes(bytes(config));
    }

    /// Says what to set if the heap is too small; empty if it is large enough.
    public static Optional<String> shortage(NodeConfig config, long heapBytes) {
        long needed = bytes(config);
        if (needed <= heapBytes) return Optional.empty();
        return Optional.of("a node needs " + mebibytes(needed) + " MiB of heap for its configured limits and has "
                + mebibytes(heapBytes) + ": set TRIJET_NODE_HEAP=" + mebibytes(needed)
                + "m, or lower max-consumer-offsets, max-queue-locks, max-topics or max-subscription-groups");
    }

    private static long mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1L << 20);
    }
}
