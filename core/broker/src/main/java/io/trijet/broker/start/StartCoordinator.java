// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.cluster.config.Limit;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.protocol.StartRequest.StoreStart;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.GroupStart;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.ClusterTopics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores where a consumer group starts in a topic, for all shards in one record. Owned by the first shard's lane.
///
/// Asking the shards changes nothing, so a failure leaves no partial start. Of concurrent requests, the first to log
/// its result wins.
public final class StartCoordinator implements Feature {
    /// An upper bound for the heap size of a start, per byte of its names and per offset.
    private static final int BYTES_PER_ITEM = 24;

    private final ShardContext context;
    private final StartParts parts;
    private final ClusterTopics topics;

    public StartCoordinator(ShardContext context, StartParts parts, ClusterTopics topics) {
        this.topics = topics;
        this.context = context;
        this.parts = parts;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(StoreStart.class, this::store);
    }

    private void store(StoreStart request, Exchange exchange) {
        var options = request.options();
        if (StartRule.needsShards(stored(options), options.policy())) new Inquiry(request, exchange).begin();
        else decide(request, List.of(), exchange);
    }

    private @Nullable GroupStart stored(StartOptions options) {
        return parts.catalog().get().starts().of(options.group(), options.topic());
    }

    /// Asks all shards of the topic at once.
    private final class Inquiry {
        private final StoreStart request;
        private final Exchange exchange;
        private final List<ShardStart> found;
        private int missingCount;

        Inquiry(StoreStart request, Exchange exchange) {
            this.request = request;
            this.exchange = exchange;
            int shardCount = context.config().shards().size();
            found = new ArrayList<>(Collections.nCopies(shardCount, new ShardStart(false, List.of())));
        }

        void begin() {
            var asked = IntStream.range(0, found.size()).filter(this::hasQueues).toArray();
            missingCount = asked.length;
            if (asked.length == 0) decide(request, found, exchange);
            var fields = request.options().fields().build();
            var self = context.config().own().broker();
            for (int shard : asked)
                parts.router()
                        .send(
                                shard,
                                RequestCode.FIND_START,
                                fields,
                                self,
                                context.lane(),
                                exchange.resumingWith(response -> answered(shard, ShardStart.read(response))));
        }

        private boolean hasQueues(int shard) {
            var name = context.config().shards().get(shard);
            return topics.of(name).own(request.options().topic()) != null
                    && !context.config().added().isComing(shard);
        }

        private void answered(int shard, Optional<ShardStart> start) {
            if (start.isEmpty()) {
                exchange.reject(
                        ResponseCode.SYSTEM_BUSY, context.config().shards().get(shard) + " is not responding");
                return;
            }
            found.set(shard, start.get());
            if (--missingCount == 0) decide(request, found, exchange);
        }
    }

    /// Logs the start if it is new, and responds once it is safe. A start that cannot be stored is the oldest
    /// message, because any other would move with each request.
    private void decide(StoreStart request, List<ShardStart> found, Exchange exchange) {
        if (!parts.appender().isOpen()) {
            exchange.answer(parts.leadership().notLeader());
            return;
        }
        if (!parts.pending().hasRoom(0)) {
            exchange.answer(StateProposals.OVERLOADED);
            return;
        }
        var options = request.options();
        var before = stored(options);
        var next = StartRule.next(before, options.policy(), found);
        var change = new StateChange.StartStored(options.group(), options.topic(), next);
        if (!next.equals(before) && StartRule.isNeeded(next, options.policy()) && mayStore(change, before == null))
            parts.machine().propose(change, AppendListener.NOBODY);
        var start = stored(options);
        var unstored = new ShardStart(options.policy() != Policy.UNSUBSCRIBED, List.of());
        var response = (start == null ? unstored : ShardStart.of(start, request.shard())).toResponse();
        parts.appender().whenSafe(new Completion(Write.GROUP_START, exchange, () -> exchange.answer(response)));
    }

    private boolean mayStore(StateChange.StartStored change, boolean isNew) {
        var catalog = parts.catalog().get();
        if (!parts.isEnabled()
                || topics.onEach(change.topic()).isEmpty()
                || parts.machine().fault(change).isPresent()) return false;
        if (!isNew) return true;
        long items = (long) change.group().length() + change.topic().length();
        for (var offsets : change.start().offsets()) items += offsets.size();
        return catalog.starts().size() < context.config().limits().count(Limit.MAX_CONSUMER_OFFSETS)
                && BYTES_PER_ITEM * items <= parts.machine().admission().freeBytes();
    }
}
