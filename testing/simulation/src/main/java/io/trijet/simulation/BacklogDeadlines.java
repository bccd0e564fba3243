// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import java.util.Collections;

/// Computes the time in which a repaired cluster must work off a backlog, from its size and the limits that the seed
/// has drawn. A deadline is fixed before the wait begins, so steady but slow progress fails a seed.
record BacklogDeadlines(SimulatedCluster cluster) {
    /// The time that any backlog may take, and all that it may take with the usual limits.
    private static final long BASE_NANOS = 90 * RunPlan.SECOND;

    /// The number of transaction checks that a leader sends each second even with the smallest sizes.
    private static final int MIN_CHECKS_PER_SECOND = 16;

    /// A consumer's pause after a busy response.
    private static final long BACKOFF_NANOS = 200 * RunPlan.MILLI;

    /// The interval at which a remoting consumer rebalances.
    private static final long REBALANCE_NANOS = 20 * RunPlan.SECOND;

    /// The number of pending appends from which the clients of a run no longer displace each other.
    private static final int AMPLE_APPENDS = 16;

    /// The size of a large record of the simulated load.
    private static final int RECORD_BYTES = 2048;
    /// The cold reads of a pull that must follow each other: a table, an entry, a record's header and its body.
    private static final int READS_PER_PULL = 4;

    /// The time to look up a message in kept files with the smallest caches.
    private static final long KEPT_LOOKUP_NANOS = RunPlan.MILLI;

    /// The mean number of messages that a POP consumer requests at once.
    private static final int USUAL_POP_MESSAGES = 16;

    /// The bytes of a stored message besides its body.
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /// Returns the time to decide the transactions. Each round of checks takes a second, and decides only as many as
    /// there is room for waiting decisions.
    long ofTransactions(long pendingCount) {
        if (cluster.sizes().reduced().isEmpty()) return BASE_NANOS;
        long room = smallest("EndTransactionHandler.MAX_WAITING");
        return BASE_NANOS + pendingCount / Math.min(room, MIN_CHECKS_PER_SECOND) * RunPlan.SECOND;
    }

    /// Returns the time for POP consumers to receive or skip the messages. While the leader has room for only a few
    /// appends, each message can cost a busy response.
    long ofPops(long messageCount) {
        long room = appendRoom();
        long busyNanos = room < AMPLE_APPENDS ? messageCount * BACKOFF_NANOS / room : 0;
        return BASE_NANOS + busyNanos + ofSmallPops(messageCount);
    }

    /// Returns the time that a reduced limit on responses adds to popping the messages. Each consumer sends one pop
    /// at a time and pauses after it, so even a broker that answers immediately needs time for every pop.
    private long ofSmallPops(long messageCount) {
        long perPop = Math.min(smallest(Limit.MAX_PULL_MESSAGES.key()), messagesByBytes());
        if (perPop >= USUAL_POP_MESSAGES) return 0;
        boolean isCold = cluster.plan().faults().contains(Fault.COLD_DISK);
        long popNanos =
                PoppingConsumer.FINISHING_PAUSE_NANOS + (isCold ? READS_PER_PULL * ColdDisk.SLOWEST_READ_NANOS : 0);
        return messageCount / perPop * popNanos / SimulatedPops.MACHINES.size();
    }

    /// Returns the time that kept files add to pulling the messages, `askedCount` at once. It is 0 unless the seed
    /// has reduced the bytes of a response: a pull looks up all that it asks for, even if few of them fit.
    long ofKeptPulls(long messageCount, int askedCount) {
        if (!cluster.plan().keeping().isTopicKept() || messagesByBytes() >= askedCount) return 0;
        return messageCount / messagesByBytes() * askedCount * KEPT_LOOKUP_NANOS;
    }

    /// Returns how many large messages fit into the bytes of a response.
    private long messagesByBytes() {
        long messageBytes = (long) cluster.plan().load().maxBodyBytes() + MESSAGE_OVERHEAD_BYTES;
        return Math.max(1, smallest(Limit.MAX_PULL_BYTES.key()) / messageBytes);
    }

    /// Returns the time that a cold disk adds to pulling the messages. It is 0 unless the seed has reduced both the
    /// messages of a pull and the reads in flight, which leaves the disk to serve them almost one by one.
    long ofColdPulls(long messageCount) {
        if (!cluster.plan().faults().contains(Fault.COLD_DISK)) return 0;
        long pullCount = messageCount / smallest(Limit.MAX_PULL_MESSAGES.key());
        return pullCount * READS_PER_PULL / smallest("ConsumerLoads.MAX_READS") * ColdDisk.SLOWEST_READ_NANOS;
    }

    /// Returns the time that busy responses add to taking the queues. While the leader has room for only a few
    /// appends, an offset query is busy whenever other writes wait, so a rebalance may gain only one queue.
    long ofBusyRebalances(int queueCount) {
        return appendRoom() < AMPLE_APPENDS ? queueCount * REBALANCE_NANOS : 0;
    }

    /// Returns how many records may wait for their commit at once on the most limited node.
    long appendRoom() {
        long byBytes = Math.max(1, smallest(Limit.MAX_UNACKNOWLEDGED_BYTES.key()) / RECORD_BYTES);
        return Math.min(smallest(Limit.MAX_UNACKNOWLEDGED_COUNT.key()), byBytes);
    }

    private long smallest(String name) {
        var drawn = cluster.sizes().reduced().get(name);
        return drawn == null ? Long.MAX_VALUE : Collections.min(drawn.values());
    }
}
