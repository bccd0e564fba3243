// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.grpc.wire.Status;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Completes the responses that have compressed bodies, one response at a time and in steps. A stored byte can inflate
/// to a thousand, so concurrent receives would otherwise fill the heap and block the event loop. Owned by the session
/// lane.
final class DecompressionQueue {
    /// The number of bytes to process per event loop iteration. This takes a few milliseconds, about as long as the
    /// iteration's requests.
    private static final Tunable PASS_BYTES = new Tunable("DecompressionQueue.PASS_BYTES", 1 << 20, 1);
    /// The fixed overhead of one decompression step, expressed in bytes. It counts toward `PASS_BYTES`, the work
    /// limit per event loop iteration.
    private static final int STEP_OVERHEAD_BYTES = 8 << 10;
    /// The maximum time a response waits in the queue. It is short because the messages' invisible time keeps
    /// running.
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Entry(ReceiveResponse response, long deadlineNanos, Runnable whenDone) {}

    private final SessionLane lane;
    private final MemoryAccount memory;
    private final Job passes;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    DecompressionQueue(SessionLane lane, MemoryBudget budget) {
        this.lane = lane;
        memory = budget.open(MemoryHolder.COMPRESSED_RESPONSES);
        passes = lane.job("decompressing responses", this::pass);
    }

    /// Queues the response, or returns the reason for rejecting it if memory is short. For a queued response,
    /// `whenDone` runs once it is complete, is no longer wanted, or has timed out.
    Optional<Status> add(ReceiveResponse response, Runnable whenDone) {
        if (!memory.admits(response.roughBytes())) return Optional.of(Statuses.busy(memory.reject()));
        memory.reserve(response.roughBytes());
        passes.wake();
        entries.add(new Entry(response, lane.nanos() + MAX_WAIT_NANOS, whenDone));
        return Optional.empty();
    }

    private Job.Next pass() {
        long workBytes = 0;
        while (workBytes < lane.tuned(PASS_BYTES) && !entries.isEmpty()) workBytes += step();
        return entries.isEmpty() ? Job.Next.DONE : Job.Next.MORE;
    }

    /// Decompresses the next part of the oldest response, and returns the work done in bytes. The first part also
    /// counts the response's stored size, to cover bodies that need no decompression.
    private long step() {
        var first = entries.getFirst();
        var response = first.response;
        var call = response.receive().call();
        boolean isFirstStep = response.messages().isEmpty();
        boolean isLate = isFirstStep && lane.nanos() - first.deadlineNanos > 0;
        boolean goesOn = response.isWanted() && !isLate;
        long heldBytes = response.roughBytes();
        memory.release(heldBytes);
        if (goesOn) call.guard(response::step);
        if (goesOn && !response.isComplete()) memory.reserve(response.roughBytes());
        else call.guard(entries.remove().whenDone);
        return STEP_OVERHEAD_BYTES + response.roughBytes() - (isFirstStep ? 0 : heldBytes);
    }
}
