// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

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

    private record Load(ColdBatch batch, long heapBytes, Runnable whenLoaded) {}

    private final Lane lane;
    private final Log log;
    private final MemoryAccount memory;
    private final int maxReads;
    /// The loads that have not started, by consumer group, in the order of the groups' turns.
    private final SequencedMap<String, ArrayDeque<Load>> queued = new LinkedHashMap<>();

    private int readCount;

    public ConsumerLoads(ShardContext context, Log log) {
        this.log = log;
        lane = context.lane();
        memory = context.account(MemoryHolder.CONSUMER_LOADS);
        maxReads = context.tuned(MAX_READS);
    }

    /// Loads a batch, and runs `whenLoaded` in a later task unless the log has been closed. `heldBytes` is the heap
    /// that the caller retains until then. If memory is short, returns the reason and loads nothing.
    public Optional<String> submit(String group, ColdBatch batch, int heldBytes, Runnable whenLoaded) {
        long bytes = heldBytes + (long) READ_BYTES * batch.reads().size();
        if (!memory.admits(bytes)) return Optional.of(memory.reject());
        memory.reserve(bytes);
        queued.computeIfAbsent(group, _ -> new ArrayDeque<>()).add(new Load(batch, bytes, whenLoaded));
        startQueued();
        return Optional.empty();
    }

    private void startQueued() {
        while (readCount < maxReads && !queued.isEmpty()) {
            var turn = queued.pollFirstEntry();
            var load = turn.getValue().remove();
            if (!turn.getValue().isEmpty()) queued.put(turn.getKey(), turn.getValue());
            readCount += load.batch.reads().size();
            load.batch.load(lane, () -> lane.yieldThen(() -> loaded(load)));
        }
    }

    private void loaded(Load load) {
        readCount -= load.batch.reads().size();
        memory.release(load.heapBytes);
        startQueued();
        if (log.isOpen()) load.whenLoaded.run();
    }
}
