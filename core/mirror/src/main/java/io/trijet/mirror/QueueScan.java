// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Searches one queue, page by page, and caches the last page. One search at a time.
///
/// Each page is checked after the next was read, so a site that has the last message read has those before it too.
final class QueueScan {
    /// A message without its contents. `provenance` is empty unless it is a copy.
    record Entry(MirroredPlace place, long storedMillis, long position, int bytes, Optional<Provenance> provenance) {
        static Entry of(MessageQueue queue, StoredMessage message) {
            var provenance = Provenance.of(message);
            long id = provenance.isPresent() ? provenance.get().id() : MirroredPlace.id(queue, message);
            var place = new MirroredPlace(queue.brokerName(), queue.queueId(), message.queueOffset(), id);
            return new Entry(
                    place, message.storeTimestamp(), message.physicalOffset(), message.storedBytes(), provenance);
        }

        long offset() {
            return place.offset();
        }

        Optional<CopyMark> mark() {
            return provenance.map(Provenance::mark);
        }
    }

    /// The messages returned by one pull, which end before `nextOffset`. Calling `check` verifies that the cluster
    /// has not lost them since.
    record Page(List<Entry> entries, long nextOffset, Supplier<CompletableFuture<Void>> check) {}

    private final LongFunction<CompletableFuture<Page>> pages;
    private long pageOffset;
    private Page page = new Page(List.of(), 0, Steps::done);
    private long at;

    QueueScan(LongFunction<CompletableFuture<Page>> pages) {
        this.pages = pages;
    }

    /// Returns the first entry from offset `from` up to `end` that matches `wanted`.
    CompletableFuture<Optional<Entry>> first(long from, long end, Predicate<Entry> wanted) {
        at = from;
        return Steps.until(() -> at >= end
                ? completedFuture(Optional.of(Optional.empty()))
                : loadPage(at).thenApply(_ -> {
                    for (var entry : page.entries)
                        if (entry.offset() >= at && entry.offset() < end && wanted.test(entry))
                            return Optional.of(Optional.of(entry));
                    at = page.nextOffset;
                    return Optional.empty();
                }));
    }

    CompletableFuture<List<Entry>> all(long from, long end) {
        var entries = new ArrayList<Entry>();
        return first(from, end, entry -> !entries.add(entry)).thenApply(_ -> entries);
    }

    /// Loads the page that holds the offset. Fails if the read makes no progress, so that a lagging replica cannot
    /// make a message seem absent.
    private CompletableFuture<Void> loadPage(long offset) {
        if (offset >= pageOffset && offset < page.nextOffset) return Steps.done();
        return pages.apply(offset).thenCompose(read -> {
            if (read.nextOffset <= offset)
                throw new SiteException(SiteException.Kind.BUSY, "offset " + offset + " is not readable yet");
            return page.check.get().thenRun(() -> {
                page = read;
                pageOffset = offset;
            });
        });
    }
}
