// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.storage.Log;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// Limits the requests of a shard that wait between two `RequestSteps`, and decides whether they may continue.
///
/// Owned by the shard's lane. A client's request continues only in the term and role in which it began, so the checks
/// that admitted it still hold. Otherwise it is routed again.
public final class PausedRequests {
    public static final Tunable MAX_COUNT = new Tunable("PausedRequests.MAX_COUNT", 10_000, 64);

    private final ShardContext context;
    private final Log log;
    private final ShardLeadership leadership;
    private final BooleanSupplier isServing;
    private final RequestMemory memory;
    private final MemoryAccount results;
    private int count;

    public PausedRequests(ShardContext context, Log log, ShardLeadership leadership, BooleanSupplier isServing) {
        this.context = context;
        this.log = log;
        this.leadership = leadership;
        this.isServing = isServing;
        memory = new RequestMemory(context.account(MemoryHolder.PAUSED_REQUESTS));
        results = context.account(MemoryHolder.PARTIAL_RESULTS);
    }

    RequestSteps stepsOf(Exchange exchange) {
        return new RequestSteps(context, new ClientRequest(exchange));
    }

    /// Returns the steps of a query from within this node, which needs only an open log. They run on `guard`, and
    /// `whenRejected` runs if the query cannot wait or continue.
    public RequestSteps stepsOfQuery(Executor guard, Runnable whenRejected) {
        var slot = new Slot();
        return new RequestSteps(context, new RequestSteps.Owner() {
            @Override
            public boolean pause(long retainedBytes) {
                if (slot.acquire(retainedBytes).isEmpty()) return true;
                whenRejected.run();
                return false;
            }

            @Override
            public void resume(Runnable next) {
                slot.release();
                if (log.isOpen()) guard.execute(next);
                else whenRejected.run();
            }
        });
    }

    /// The capacity that one request occupies during a wait.
    private final class Slot {
        private long heldBytes;

        /// Returns the error message if the request may not wait.
        Optional<String> acquire(long bytes) {
            if (count >= context.tuned(MAX_COUNT)) {
                context.meter().add(BrokerMetric.REQUESTS_BUSY, 1);
                return Optional.of(count + " requests are waiting for the disk; try again");
            }
            if (bytes > 0 && !results.admits(bytes)) return Optional.of(results.reject());
            count++;
            heldBytes = bytes;
            results.reserve(bytes);
            return Optional.empty();
        }

        void release() {
            count--;
            results.release(heldBytes);
        }
    }

    private final class ClientRequest implements RequestSteps.Owner {
        private final Exchange exchange;
        private final Slot slot = new Slot();
        private final long term = leadership.term();
        private final boolean wasLeader = leadership.isHere();

        ClientRequest(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public boolean pause(long retainedBytes) {
            if (!exchange.isHeld() && !memory.admits(exchange.request())) rejectAsBusy(memory.reject());
            else slot.acquire(retainedBytes).ifPresent(this::rejectAsBusy);
            exchange.holdIn(memory);
            return !exchange.isAnswered();
        }

        @Override
        public void resume(Runnable next) {
            slot.release();
            if (exchange.isAnswered()) return;
            if (!log.isOpen()) exchange.abandon("the node is shutting down");
            else if (isServing.getAsBoolean() && leadership.term() == term && leadership.isHere() == wasLeader)
                exchange.guard(next);
            else if (exchange.request().body().byteSize() == 0) exchange.reroute();
            else rejectAsBusy("the node's role changed while the request waited for the disk; try again");
        }

        private void rejectAsBusy(String why) {
            exchange.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] " + why);
        }
    }
}
