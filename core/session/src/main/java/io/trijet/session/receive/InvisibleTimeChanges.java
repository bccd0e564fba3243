// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.Result;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Caller;
import io.trijet.session.call.SessionLane;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Submits changes of the invisible times of one shard's messages in order, a limited number at a time. All messages of
/// all consumers can be due in the same second, and a request takes several times the memory of a held message. Owned
/// by the session lane.
final class InvisibleTimeChanges {
    static final Tunable MAX_IN_FLIGHT = new Tunable("InvisibleTimeChanges.MAX_IN_FLIGHT", 512, 2);
    /// The maximum time a change waits in the queue before it fails; shorter than the interval between renewals.
    private static final long MAX_WAIT_NANOS = HeldMessages.RENEWAL_INTERVAL_NANOS / 2;

    private static final int CHANGE_BYTES = 64;
    private static final Result LATE = new Result.Unknown("too many changes of invisible times are waiting");

    private record Change(
            Caller caller, Supplier<Request.Encodable> request, Consumer<Result> then, long deadlineNanos) {}

    private final SessionLane lane;
    private final BrokerRequests broker;
    private final String brokerName;
    private final MemoryAccount memory;
    /// Submits queued changes after the event loop's other work. Rejected requests complete immediately, so
    /// submitting directly could process the whole queue in one iteration.
    private final Job continuation;

    private final ArrayDeque<Change> waiting = new ArrayDeque<>();
    private int inFlightCount;

    InvisibleTimeChanges(SessionLane lane, BrokerRequests broker, String brokerName, MemoryBudget budget) {
        this.lane = lane;
        this.broker = broker;
        this.brokerName = brokerName;
        memory = budget.open(MemoryHolder.SESSION_REQUESTS);
        continuation = lane.job("changing invisible times", () -> {
            submitWaiting();
            return Job.Next.DONE;
        });
    }

    void submit(Caller caller, Supplier<Request.Encodable> request, Consumer<Result> then) {
        memory.reserve(CHANGE_BYTES);
        waiting.add(new Change(caller, request, then, lane.nanos() + MAX_WAIT_NANOS));
        submitWaiting();
    }

    boolean isIdle() {
        return inFlightCount == 0 && waiting.isEmpty();
    }

    /// Submits the changes that fit, and fails the late ones even if none fits: the requests in flight do not end while
    /// this node leads a shard that cannot commit.
    private void submitWaiting() {
        while (!waiting.isEmpty()) {
            boolean isLate = lane.nanos() - waiting.element().deadlineNanos > 0;
            if (!isLate && inFlightCount >= lane.tuned(MAX_IN_FLIGHT)) return;
            var change = waiting.remove();
            memory.release(CHANGE_BYTES);
            if (isLate) change.then.accept(LATE);
            else send(change);
        }
    }

    private void send(Change change) {
        broker.sendDetached(change.caller, brokerName, change.request.get(), result -> {
            inFlightCount--;
            if (!waiting.isEmpty()) continuation.wake();
            change.then.accept(result);
        });
        inFlightCount++;
    }
}
