// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.broker.log.QueuePage.Range;
import io.trijet.broker.log.QueuePage.Source;
import io.trijet.broker.log.QueuePage.Start;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.ConsoleRequest.ReadQueue;
import io.trijet.protocol.Response;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.QueueKey;

/// Reads queue pages for operators connected to nodes that have no replica of the shard. Owned by the shard's lane.
public final class QueuePageHandler implements Feature {
    /// The maximum number of messages in one response.
    private static final int MAX_MESSAGES = 100;

    private final ShardContext context;
    private final Source source;

    public QueuePageHandler(ShardContext context, Source source) {
        this.context = context;
        this.source = source;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                ConsoleRequest.ReadQueue.class,
                (request, exchange) -> QueuePage.read(
                        context, source, wanted(request), exchange.steps(), page -> exchange.answer(written(page))));
    }

    private static Range wanted(ReadQueue request) {
        return new Range(
                new QueueKey(request.topic(), request.queueId()),
                request.isTime() ? new Start.Time(request.start()) : new Start.Offset(request.start()),
                request.isBackwards(),
                Math.clamp(request.maxMessages(), 1, MAX_MESSAGES));
    }

    /// Returns the request that reads this page on another node.
    public static ReadQueue request(Range wanted) {
        long start = switch (wanted.start()) {
            case Start.Offset(long queueOffset) -> queueOffset;
            case Start.Time(long millis) -> millis;
        };
        var queue = wanted.queue();
        boolean isTime = wanted.start() instanceof Start.Time;
        return new ReadQueue(queue.topic(), queue.queueId(), start, isTime, wanted.isBackwards(), wanted.count());
    }

    private static Response written(QueuePage page) {
        return new ReadQueue.Page(page.messages(), page.next(), page.isAtEnd()).encode();
    }
}
