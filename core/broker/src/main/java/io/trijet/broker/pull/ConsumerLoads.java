// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;

/// Passes the cold reads of consumers to the I/O threads. Owned by the shard's lane.
///
/// Only enough reads to keep a disk busy are in flight. The others wait here, where consumer groups take turns, so a
/// group with thousands of cold queues delays neither other groups nor the node's own reads for long.
public final class ConsumerLoads {
    /// The time that even a short poll may spend on cold reads. It is less than a forwarded poll may wait.
    public static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();
    /// The number of reads in flight at which further batches wait.
    static final Tunable MAX_READS = new Tunable("ConsumerLoads.MAX_READS", 128, 1);
    /// The estimated heap size of one cold read.
    private static final int READ_BYTES = 160;
    /// The estimated heap size of a `Load` with its callbacks and its place in the queue.
    private static final int LOAD_BYTES = 160;

    private final Scope scope;
    private final MemoryAccount memory;
    private final int maxReads;
    /// The loads that have not started, by consumer group, in the order of the groups' turns.
    private final SequencedMap<String, SequencedSet<Load>> queued = new LinkedHashMap<>();

    private int readCount;
    /// The memory of all loads. The account also holds the pulls that wait for them.
    private long heldBytes;

    public ConsumerLoads(ShardContext context) {
        scope = context.lane();
        memory = context.account(MemoryHolder.CONSUMER_LOADS);
        maxReads = context.tuned(MAX_READS);
        scope.whenClosed(() -> account(-heldBytes));
    }

    /// Returns the response to a consumer if there is no memory for the batch and `moreBytes`.
    public Optional<Response> rejection(ColdBatch batch, int moreBytes) {
        return memory.admits(heapBytes(batch, moreBytes))
                ? Optional.empty()
                : Optional.of(Response.reject(ResponseCode.POLLING_FULL, memory.reject()));
    }

    /// Loads a batch for which there is no `rejection`, and runs `whenLoaded` in a later task. `moreBytes` is the
    /// heap that the caller retains until then.
    public Load submit(String group, ColdBatch batch, int moreBytes, Runnable whenLoaded) {
        var load = new Load(group, batch, heapBytes(batch, moreBytes), whenLoaded);
        account(load.heapBytes);
        queued.computeIfAbsent(group, _ -> new LinkedHashSet<>()).add(load);
        startQueued();
        return load;
    }

    private static long heapBytes(ColdBatch batch, int moreBytes) {
        return moreBytes + LOAD_BYTES + (long) READ_BYTES * batch.reads().size();
    }

    private void account(long bytes) {
        heldBytes += bytes;
        memory.reserve(bytes);
    }

    private void startQueued() {
        while (readCount < maxReads && !queued.isEmpty()) {
            var turn = queued.pollFirstEntry();
            var load = turn.getValue().removeFirst();
            if (!turn.getValue().isEmpty()) queued.put(turn.getKey(), turn.getValue());
            readCount += load.batch.reads().size();
            load.batch.load(scope, () -> scope.yieldThen(load::complete));
        }
    }

    /// The load of one batch.
    public final class Load {
        private final String group;
        private final ColdBatch batch;
        private final long heapBytes;
        private Runnable whenLoaded;

        private Load(String group, ColdBatch batch, long heapBytes, Runnable whenLoaded) {
            this.group = group;
            this.batch = batch;
            this.heapBytes = heapBytes;
            this.whenLoaded = whenLoaded;
        }

        /// Replaces the callback.
        void reportTo(Runnable other) {
            whenLoaded = other;
        }

        /// Drops the load if it has not started, and in any case its callback.
        void cancel() {
            whenLoaded = () -> {};
            var ofGroup = queued.get(group);
            if (!scope.isOpen() || ofGroup == null || !ofGroup.remove(this)) return;
            if (ofGroup.isEmpty()) queued.remove(group);
            account(-heapBytes);
        }

        private void complete() {
            readCount -= batch.reads().size();
            account(-heapBytes);
            startQueued();
            whenLoaded.run();
        }
    }
}
