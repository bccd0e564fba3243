// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Looks up what one site has at given offsets of a topic. An instance caches the last page and the extent of each
/// queue, so it serves one task, about messages that were stored before it was created.
final class PlaceLookup {
    private static final SiteQueues.Extent NO_QUEUE = new SiteQueues.Extent(0, 0);

    /// The result of looking up one offset.
    sealed interface Result {
        record Found(QueueScan.Entry entry) implements Result {}

        /// The site has deleted the message at that offset, so its identity is unknown.
        record Deleted() implements Result {}

        /// The site has no such queue or offset, or has another message there.
        record Missing() implements Result {}
    }

    private record Page(long begin, long end, Map<Long, QueueScan.Entry> entries) {}

    private final SiteQueues site;
    private final String topic;
    private final Map<MessageQueue, Page> pages = new HashMap<>();
    private final Map<MessageQueue, SiteQueues.Extent> extents = new HashMap<>();

    PlaceLookup(SiteQueues site, String topic) {
        this.site = site;
        this.topic = topic;
    }

    CompletableFuture<Result> find(MirroredPlace place) {
        return find(place.queue(topic), place.offset(), entry -> entry.place().equals(place));
    }

    CompletableFuture<Result> find(MessageQueue queue, long offset, Predicate<QueueScan.Entry> isWanted) {
        var loaded = cached(queue, offset).isPresent() ? Steps.done() : load(queue, offset);
        return loaded.thenApply(_ -> {
            var result = cached(queue, offset)
                    .orElseThrow(() -> new SiteException(
                            SiteException.Kind.BUSY,
                            "offset " + offset + " of " + MirrorParts.text(queue) + " is not readable yet"));
            return result instanceof Result.Found(var entry) && !isWanted.test(entry) ? new Result.Missing() : result;
        });
    }

    private Optional<Result> cached(MessageQueue queue, long offset) {
        var page = pages.get(queue);
        if (page != null && offset >= page.begin && offset < page.end) {
            var entry = page.entries.get(offset);
            return Optional.of(entry == null ? new Result.Deleted() : new Result.Found(entry));
        }
        var extent = extents.get(queue);
        if (extent == null || (offset >= extent.begin() && offset < extent.end())) return Optional.empty();
        return Optional.of(offset < extent.begin() ? new Result.Deleted() : new Result.Missing());
    }

    /// Fetches and caches the messages at the offset. If the pull returns none, also fetches the queue's offset
    /// range. An empty pull alone does not prove that a message is missing, because it may come from a lagging
    /// replica.
    private CompletableFuture<Void> load(MessageQueue queue, long offset) {
        return site.calls().hasBroker(queue.brokerName()).thenCompose(isThere -> {
            if (!isThere) return Steps.done().thenRun(() -> extents.put(queue, NO_QUEUE));
            return Steps.orElse(read(queue, offset), failure -> onPullFailure(failure, queue, offset))
                    .thenCompose(_ -> cached(queue, offset).isPresent() ? Steps.done() : measure(queue));
        });
    }

    /// Pulls messages from the offset into the cache. To save bandwidth, only one message is pulled, unless the
    /// caller is scanning forward through the queue.
    private CompletableFuture<Void> read(MessageQueue queue, long offset) {
        var last = pages.get(queue);
        var read = last != null && offset >= last.end ? site.read(queue, offset) : site.read(queue, offset, 1);
        return read.thenAccept(pulled -> {
            var entries = new HashMap<Long, QueueScan.Entry>();
            for (var message : pulled.messages())
                entries.put(message.queueOffset(), QueueScan.Entry.of(queue, message));
            if (!pulled.isMoved()) pages.put(queue, new Page(offset, pulled.nextOffset(), entries));
        });
    }

    private CompletableFuture<Void> measure(MessageQueue queue) {
        return site.extent(queue).thenAccept(extent -> extents.put(queue, extent));
    }

    /// Handles a failed pull. Brokers reject a pull from a queue that the topic does not have, so that case is
    /// cached as a missing queue; other failures are rethrown.
    private CompletableFuture<Void> onPullFailure(SiteException failure, MessageQueue queue, long offset) {
        if (failure.kind() != SiteException.Kind.REFUSED && failure.kind() != SiteException.Kind.NOT_FOUND)
            throw failure;
        return Steps.orElse(measure(queue), _ -> Steps.done()).thenCompose(_ -> {
            if (cached(queue, offset).isPresent()) return Steps.done();
            return new SiteCatalog(site.calls()).isBeyondRoute(queue).thenAccept(isBeyond -> {
                if (!isBeyond.orElse(failure.kind() == SiteException.Kind.NOT_FOUND)) throw failure;
                extents.put(queue, NO_QUEUE);
            });
        });
    }
}
