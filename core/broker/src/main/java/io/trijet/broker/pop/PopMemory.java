// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.PollLimits;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.request.WaitReason;
import java.util.Optional;
import java.util.function.Consumer;

/// Bounds the memory for the message copies that pops hold until their record is committed, for the shard and within
/// the node's budget. Above the bound, further pops are deferred; they resume in order as responses are sent. Owned by
/// the shard's lane.
///
/// Producers use the same share of the budget. So that they cannot stop the consumers, a shard that holds little may
/// overdraw the share.
final class PopMemory {
    /// The maximum total size of the popped messages that one shard buffers until their delivery is committed. It
    /// is large enough for an efficient group commit.
    static final Tunable MAX_BYTES = new Tunable("PopMemory.MAX_BYTES", 8 << 20, 1);
    /// The maximum number of bytes by which all shards together may exceed the shared memory budget.
    static final long OVERDRAFT_BYTES = 16 << 20;

    /// The one event that all deferred pops await.
    private static final String ROOM = "room";

    private final int maxBytes;
    private final int maxDeferred;
    private final Consumer<PendingPop> server;
    private final MemoryAccount copies;
    private final WaitQueue<String, PendingPop> deferred;
    private final Job resuming;

    /// Creates the bound. `server` resumes a deferred pop, and `whenLate` ends one whose client has timed out.
    PopMemory(ShardContext context, Consumer<PendingPop> server, WaitQueue.Listener<PendingPop> whenLate) {
        this.server = server;
        maxBytes = context.tuned(MAX_BYTES);
        maxDeferred = context.config().limits().count(Limit.MAX_WAITING_PULLS);
        copies = context.account(MemoryHolder.POPPED_MESSAGES);
        deferred = new WaitQueue<>(context, PollLimits.ofBudget(WaitReason.MESSAGES), whenLate);
        resuming = Job.in(context.lane(), "resuming deferred pops", ReadPriority.CLIENT, this::resumeOne);
    }

    boolean isFull() {
        return copies.heldBytes() >= maxBytes || !copies.admits(0) || !copies.hasRoom(-OVERDRAFT_BYTES);
    }

    /// Queues a pop until memory is available. Returns its rejection instead if too many pops are waiting, or if
    /// this shard holds no memory that it could free.
    Optional<Response> defer(PendingPop pop) {
        if (copies.heldBytes() == 0) return full(copies.reject());
        if (deferred.count() >= maxDeferred)
            return full("too many pops are waiting on this node: max-waiting-pulls = " + maxDeferred);
        return deferred.add(ROOM, pop.exchange(), pop.exchange().timeoutNanos(pop.deadlineNanos()), pop);
    }

    private static Optional<Response> full(String why) {
        return Optional.of(Response.reject(ResponseCode.POLLING_FULL, why));
    }

    /// Charges the pop with its batch until it ends, and then resumes deferred pops.
    void hold(PendingPop pop, PopBatch batch) {
        pop.exchange().retainIn(copies).set(batch.bytes());
        pop.exchange().whenEnded(() -> {
            if (mayResume()) resuming.wake();
        });
    }

    private boolean mayResume() {
        return deferred.count() > 0 && (copies.heldBytes() == 0 || !isFull());
    }

    private Job.Next resumeOne() {
        if (mayResume()) deferred.takeFirst(ROOM, deferred.mark()).ifPresent(server);
        return mayResume() ? Job.Next.MORE : Job.Next.DONE;
    }
}
