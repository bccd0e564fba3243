// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// The bytes that a `MemoryHolder` may keep even if others have filled its share.
///
/// The size is `fixedBytes` for each account, or `heapPercent` of the heap for all accounts together. A strict minimum
/// admits only what fits into it. Any other admits while less is held, so one reservation of any size can exceed it.
record MemoryMinimum(long fixedBytes, double heapPercent, boolean isPerShard, boolean isStrict) {
    static final MemoryMinimum NONE = kibibytes(0);

    static MemoryMinimum kibibytes(long count) {
        return new MemoryMinimum(count << 10, 0, false, false);
    }

    static MemoryMinimum mebibytes(long count) {
        return kibibytes(count << 10);
    }

    static MemoryMinimum percentOfHeap(double percent) {
        return new MemoryMinimum(0, percent, false, false);
    }

    /// Returns this minimum for a holder that has an account on each shard.
    MemoryMinimum perShard() {
        return new MemoryMinimum(fixedBytes, heapPercent, true, isStrict);
    }

    MemoryMinimum strict() {
        return new MemoryMinimum(fixedBytes, heapPercent, isPerShard, true);
    }

    /// Returns whether the node's total for this minimum grows with the number of shards.
    boolean growsWithShards() {
        return isPerShard && fixedBytes > 0;
    }

    /// Returns the node's total for this minimum, before the budget limits it.
    long totalBytes(long heapBytes, int shardCount) {
        long onePercent = heapBytes / 100;
        return fixedBytes * accountCount(shardCount) + (long) (onePercent * heapPercent);
    }

    int accountCount(int shardCount) {
        return isPerShard ? shardCount : 1;
    }
}
