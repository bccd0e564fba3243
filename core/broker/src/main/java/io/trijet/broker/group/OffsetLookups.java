// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.start.PolicyLookups;
import io.trijet.environment.CachedReads;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;

/// Handles requests for a queue's minimum and maximum offsets, and searches by time. Owned by the shard's lane.
public final class OffsetLookups implements Feature {
    private final OffsetRequests requests;
    private final ShardLeadership leadership;
    private final ConsumeQueues queues;
    private final StoreTimes times;
    private final ConsumerOffsets offsets;
    private final StaleOffsets stale;
    private final PolicyLookups lookups;

    public OffsetLookups(
            OffsetRequests requests,
            ShardLeadership leadership,
            ConsumeQueues queues,
            StoreTimes times,
            ConsumerOffsets offsets,
            StaleOffsets stale,
            PolicyLookups lookups) {
        this.lookups = lookups;
        this.requests = requests;
        this.leadership = leadership;
        this.queues = queues;
        this.times = times;
        this.offsets = offsets;
        this.stale = stale;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(ConsumerRequest.MaxOffset.class, (request, exchange) -> {
            if (requests.exists(request.topic(), request.queueId(), exchange) && requests.knowsEnds(exchange)) {
                var queue = new QueueKey(request.topic(), request.queueId());
                var start = lookups.wantsEnd(exchange.connection().remote(), queue);
                whenCertain(exchange, () -> {
                    long end = start.orElseGet(() -> queues.maxOffset(queue));
                    stale.reportedMaximum(exchange.connection().remote(), queue, end);
                    exchange.answer(OffsetRequests.response(end));
                });
            }
        });
        handlers.on(ConsumerRequest.MinOffset.class, (request, exchange) -> {
            if (requests.exists(request.topic(), request.queueId(), exchange)) {
                var queue = new QueueKey(request.topic(), request.queueId());
                lookups.wantsOldest(exchange.connection().remote(), queue);
                stale.reportedMinimum(exchange.connection().remote(), queue);
                exchange.answer(OffsetRequests.response(queues.minOffset(queue)));
            }
        });
        handlers.on(ConsumerRequest.EarliestStoreTime.class, this::earliest);
        handlers.on(ConsumerRequest.SearchOffset.class, this::search);
    }

    private void earliest(ConsumerRequest.EarliestStoreTime request, Exchange exchange) {
        if (!requests.exists(request.topic(), request.queueId(), exchange)) return;
        var queue = new QueueKey(request.topic(), request.queueId());
        requests.reading(exchange, queue).run(() -> {
            var stored = CachedReads.attempt(() -> times.at(queue, queues.minOffset(queue)));
            exchange.answer(Response.ok(
                    Fields.builder().add("timestamp", stored.orElse(-1)).build()));
        });
    }

    private void search(ConsumerRequest.SearchOffset request, Exchange exchange) {
        boolean isLeaderless = offsets.answersWithoutLeader();
        if (!requests.exists(request.topic(), request.queueId(), exchange)
                || (!isLeaderless && !requests.knowsEnds(exchange))) return;
        var queue = new QueueKey(request.topic(), request.queueId());
        if (!request.upper()) lookups.wantsTime(exchange.connection().remote(), queue, request.timestamp());
        if (isLeaderless) search(request, queue, exchange);
        else whenCertain(exchange, () -> search(request, queue, exchange));
    }

    private void search(ConsumerRequest.SearchOffset request, QueueKey queue, Exchange exchange) {
        long millis = request.timestamp();
        var search = request.upper() ? times.lastUntil(queue, millis) : times.firstFrom(queue, millis);
        requests.reading(exchange, queue).read(search::offset, found -> {
            stale.lookedUp(exchange.connection().remote(), queue, found);
            exchange.answer(OffsetRequests.response(found));
        });
    }

    /// Runs `answer` once the consume queues contain every message that was acknowledged before the request
    /// arrived.
    private void whenCertain(Exchange exchange, Runnable answer) {
        exchange.await(leadership::whenCertain, answer, ConsumerOffsets.whenDeposed(exchange));
    }
}
