// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// Limits the requests of a shard that wait between two `RequestSteps`, and decides whether they may continue.
///
/// Owned by the shard's lane. A client's request continues only in the term and role in which it began, so the checks
/// that admitted it still hold. Otherwise it is routed again.
final class PausedSteps {
    private final ShardContext context;
    private final ShardLeadership leadership;
    private final BooleanSupplier isServing;
    private final MemoryAccount results;
    private int count;

    PausedSteps(ShardContext context, ShardLeadership leadership, BooleanSupplier isServing) {
        this.context = context;
        this.leadership = leadership;
        this.isServing = isServing;
        results = context.account(MemoryHolder.PARTIAL_RESULTS);
        context.lane().whenClosed(() -> results.set(0));
    }

    RequestSteps ofClient(Exchange exchange) {
        return new RequestSteps(context, new ClientRequest(exchange));
    }

    RequestSteps ofQuery(Executor guard, Runnable whenRejected) {
        return new RequestSteps(context, new Query(guard, whenRejected));
    }

    private Optional<Response> acquire(long bytes) {
        if (count >= context.tuned(RequestSteps.MAX_PAUSED)) {
            context.meter().add(BrokerMetric.REQUESTS_BUSY, 1);
            return Optional.of(busy(count + " requests are waiting for the disk; try again"));
        }
        if (bytes > 0 && !results.admits(bytes)) return Optional.of(busy(results.reject()));
        count++;
        results.reserve(bytes);
        return Optional.empty();
    }

    private void release(long bytes) {
        count--;
        results.release(bytes);
    }

    private static Response busy(String why) {
        return Response.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] " + why);
    }

    private final class ClientRequest implements RequestSteps.Owner {
        private final Exchange exchange;
        private final long term = leadership.term();
        private final boolean wasLeader = leadership.isHere();

        ClientRequest(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public boolean pause(long retainedBytes) {
            return !exchange.isAnswered() && !exchange.rejectIfPresent(acquire(retainedBytes));
        }

        @Override
        public void resume(long retainedBytes, Runnable next) {
            release(retainedBytes);
            if (exchange.isAnswered()) return;
            if (isServing.getAsBoolean() && leadership.term() == term && leadership.isHere() == wasLeader)
                exchange.guard(next);
            else if (exchange.request().body().byteSize() == 0) exchange.reroute();
            else exchange.answer(busy("the node's role changed while the request waited for the disk; try again"));
        }
    }

    private final class Query implements RequestSteps.Owner {
        private final Executor guard;
        private final Runnable whenRejected;
        private Lane.Timer ifClosed = () -> {};

        Query(Executor guard, Runnable whenRejected) {
            this.guard = guard;
            this.whenRejected = whenRejected;
        }

        @Override
        public boolean pause(long retainedBytes) {
            boolean mayWait = acquire(retainedBytes).isEmpty();
            if (mayWait) ifClosed = context.lane().whenClosed(whenRejected);
            else whenRejected.run();
            return mayWait;
        }

        @Override
        public void resume(long retainedBytes, Runnable next) {
            ifClosed.cancel();
            release(retainedBytes);
            guard.execute(next);
        }
    }
}
