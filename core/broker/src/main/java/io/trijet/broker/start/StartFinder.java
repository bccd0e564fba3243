// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.StartRequest.FindStart;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Tells the `StartCoordinator` where a group would start in this shard's queues now. Owned by the shard's lane;
/// read-only.
public final class StartFinder implements Feature {
    /// The heap size of the search in one queue.
    private static final long SEARCH_BYTES = 100;

    private final StartParts parts;
    private final GroupStarts starts;
    private final StoreTimes times;

    public StartFinder(StartParts parts, GroupStarts starts, StoreTimes times) {
        this.parts = parts;
        this.starts = starts;
        this.times = times;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                FindStart.class,
                (request, exchange) -> exchange.await(
                        parts.leadership()::whenCertain,
                        () -> find(request.options(), exchange),
                        () -> exchange.abandon("this node is no longer the leader")));
    }

    private void find(StartOptions options, Exchange exchange) {
        var queues = starts.queuesOf(options.topic());
        if (options.policy() == Policy.TIME) search(options, queues, exchange);
        else respond(options, queues.stream().map(this::defaultStart).toList(), exchange);
    }

    private long defaultStart(QueueKey queue) {
        return starts.hasHistory(queue) ? parts.queues().maxOffset(queue) : 0;
    }

    private void search(StartOptions options, List<QueueKey> queues, Exchange exchange) {
        var searches = queues.stream()
                .map(queue -> times.firstFrom(queue, options.millis()))
                .toList();
        exchange.steps()
                .whenUnreadable(e -> exchange.reject(ResponseCode.SYSTEM_ERROR, "a queue cannot be read: " + e))
                .retaining(() -> SEARCH_BYTES * searches.size())
                .readEach(searches, StoreTimes.Search::offset, () -> respond(options, offsetsOf(searches), exchange));
    }

    private static List<Long> offsetsOf(List<StoreTimes.Search> searches) throws IOException {
        var offsets = new ArrayList<Long>();
        for (var search : searches) offsets.add(search.offset());
        return offsets;
    }

    private void respond(StartOptions options, List<Long> offsets, Exchange exchange) {
        exchange.answer(new ShardStart(starts.hasConsumed(options.group(), options.topic()), offsets).toResponse());
    }
}
