// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestMemory;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitQueue;
import java.util.OptionalLong;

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
    private final BrokerRoutes routes;
    private final long holdNanos;
    /// All requests wait for the same event, so the queue has a single key.
    private final WaitQueue<Boolean, Waiting> held;

    PendingRouteRequests(ShardContext context, ShardLeaders leads, RequestRoom parking, BrokerRoutes routes) {
        this.context = context;
        this.routes = routes;
        holdNanos = context.config().limits().get(Limit.ROUTE_HOLD);
        // Another leader may have been lost since a request's deadline was set.
        held = new WaitQueue<>(context, parking, due -> whenSettled(due.exchange, due.answer));
        if (context.config().electsLeaders()) leads.listen(() -> context.lane().post(this::respondIfSettled));
    }

    /// Runs `answer` now, or when the leaders are known.
    void whenSettled(Exchange exchange, Runnable answer) {
        var until = holdUntilNanos();
        boolean isHeld = until.isPresent()
                && !isLarge(exchange.request())
                && held.add(true, exchange, until.getAsLong(), new Waiting(exchange, answer))
                        .isEmpty();
        if (!isHeld) answer.run();
    }

    private static boolean isLarge(ArrivedRequest request) {
        return RequestMemory.headBytes(request) + request.body().byteSize() > MAX_HELD_BYTES;
    }

    /// Returns the time until which requests are held, or empty if they are answered now.
    private OptionalLong holdUntilNanos() {
        if (!context.config().electsLeaders()) return OptionalLong.empty();
        var settled = routes.settledNanos(holdNanos);
        return settled.isPresent() && settled.getAsLong() - context.clock().nanos() > 0
                ? settled
                : OptionalLong.empty();
    }

    private void respondIfSettled() {
        if (held.count() == 0 || holdUntilNanos().isPresent()) return;
        for (var query : held.takeAll()) query.exchange.resuming(query.answer).run();
    }
}
