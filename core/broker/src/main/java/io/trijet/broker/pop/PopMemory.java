// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import java.util.ArrayDeque;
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

    private final Lane lane;
    private final int maxDeferred;
    private final Consumer<PendingPop> server;
    private final MemoryAccount copies;
    private final MemoryAccount uncommitted;
    private final MemoryAccount polls;
    private final ArrayDeque<PendingPop> deferred = new ArrayDeque<>();
    private final int maxBytes;
    private boolean isResuming;

    PopMemory(ShardContext context, Consumer<PendingPop> server) {
        maxBytes = context.tuned(MAX_BYTES);
        this.server = server;
        lane = context.lane();
        maxDeferred = context.config().limits().count(Limit.MAX_WAITING_PULLS);
        copies = context.account(MemoryHolder.POPPED_MESSAGES);
        uncommitted = context.account(MemoryHolder.UNCOMMITTED_POPS);
        polls = context.account(MemoryHolder.WAITING_POLLS);
    }

    boolean isFull() {
        return copies.heldBytes() >= maxBytes || !copies.admits(0) || !copies.hasRoom(-OVERDRAFT_BYTES);
    }

    /// Queues a pop until memory is available. Returns the reason for rejecting it instead if too many pops are
    /// waiting, or if this shard holds no memory that it could free.
    Optional<String> defer(PendingPop pop) {
        if (copies.heldBytes() == 0) return Optional.of(copies.reject());
        if (deferred.size() >= maxDeferred)
            return Optional.of("too many pops are waiting on this node: max-waiting-pulls = " + maxDeferred);
        if (!polls.hasRoom(pop.roughBytes())) return Optional.of(polls.reject());
        polls.reserve(pop.roughBytes());
        deferred.add(pop);
        return Optional.empty();
    }

    /// Returns the reason why the pop cannot wait for its group's start offsets, or empty if there is room. Such a
    /// pop holds no messages, so `isFull` does not limit it.
    Optional<String> startRejection(PendingPop pop) {
        return uncommitted.admits(pop.roughBytes()) ? Optional.empty() : Optional.of(uncommitted.reject());
    }

    /// Reserves memory for the pop request itself until the returned listener is called.
    AppendListener holdUntilReported(PendingPop pop, AppendListener listener) {
        Consumer<AppendOutcome> holding = holdUntilCalled(pop, listener::reported);
        return holding::accept;
    }

    /// Reserves memory for the pop request itself until the returned callback is called.
    <T> Consumer<T> holdUntilCalled(PendingPop pop, Consumer<T> callback) {
        int bytes = pop.roughBytes();
        uncommitted.reserve(bytes);
        return result -> {
            uncommitted.release(bytes);
            callback.accept(result);
        };
    }

    void hold(long bytes) {
        copies.reserve(bytes);
    }

    /// Releases the memory of a batch once its record has committed or failed, and resumes deferred pops.
    void release(long bytes) {
        copies.release(bytes);
        resumeSoon();
    }

    private boolean awaitsResponse() {
        return copies.heldBytes() > 0 && isFull();
    }

    private void resumeSoon() {
        if (isResuming || deferred.isEmpty() || awaitsResponse()) return;
        isResuming = true;
        lane.yieldThen(() -> {
            isResuming = false;
            if (!awaitsResponse()) resume(deferred.remove());
            resumeSoon();
        });
    }

    private void resume(PendingPop pop) {
        polls.release(pop.roughBytes());
        server.accept(pop);
    }
}
