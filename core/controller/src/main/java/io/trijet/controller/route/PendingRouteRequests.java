// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.environment.Lane;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.PendingRequestLimit;
import io.trijet.shard.request.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Route requests that are held during an election, until the leader is known or has been missing for longer than any
/// election takes. A client that receives a route without a leader queries again only after half a minute, or drops the
/// queues.
///
/// Owned by the first shard's lane. In modes without elections no request is held. Bounded by the node's capacity for
/// parked requests; a request beyond it gets an immediate response.
final class PendingRouteRequests {
    /// The heap size of the largest request that is held. Clients' requests take about 1 KiB.
    private static final int MAX_HELD_BYTES = 4 << 10;

    private record Waiting(Exchange exchange, Runnable answer) {}

    private final ShardContext context;
    private final PendingRequestLimit parked;
    private final BrokerRoutes routes;
    private final long holdNanos;
    private List<Waiting> held = new ArrayList<>();
    private Lane.@Nullable Timer alarm;

    PendingRouteRequests(ShardContext context, ShardLeaders leads, PendingRequestLimit parked, BrokerRoutes routes) {
        this.context = context;
        this.parked = parked;
        this.routes = routes;
        holdNanos = context.config().limits().get(Limit.ROUTE_HOLD);
        if (context.config().electsLeaders()) leads.listen(() -> context.lane().post(this::respondIfSettled));
    }

    /// Runs `answer` now, or when the leaders are known.
    void whenSettled(Exchange exchange, Runnable answer) {
        boolean mustWait = context.config().electsLeaders() && !isSettled();
        if (!mustWait || isLarge(exchange.request()) || !parked.tryAcquire(0)) {
            answer.run();
            return;
        }
        held.add(new Waiting(exchange, answer));
        if (alarm == null) setAlarm();
    }

    private static boolean isLarge(ArrivedRequest request) {
        return RequestMemory.headBytes(request) + request.body().byteSize() > MAX_HELD_BYTES;
    }

    private boolean isSettled() {
        var settled = routes.settledNanos(holdNanos);
        return settled.isEmpty() || settled.getAsLong() - context.clock().nanos() <= 0;
    }

    private void setAlarm() {
        long settledNanos =
                routes.settledNanos(holdNanos).orElse(context.clock().nanos());
        alarm = context.lane().at(settledNanos, () -> {
            alarm = null;
            respondIfSettled();
        });
    }

    private void respondIfSettled() {
        if (held.isEmpty()) return;
        if (isSettled()) {
            var toAnswer = held;
            held = new ArrayList<>();
            for (var query : toAnswer) {
                parked.release(0);
                if (!query.exchange.isAnswered()) query.answer.run();
            }
        } else if (alarm == null) {
            setAlarm();
        }
    }
}
