// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Searches one queue, page by page, and caches the last page. One search at a time.
final class QueueScan {
    /// `mark` is empty for an original. `storedMillis` is when the original was stored, also for a copy.
    record Entry(long offset, long storedMillis, Optional<CopyMark> mark) {}

    /// All messages from where it was asked for up to `nextOffset`.
    record Page(List<Entry> entries, long nextOffset) {}

    private final LongFunction<CompletableFuture<Page>> pages;
    private long pageOffset;
    private Page page = new Page(List.of(), 0);
    private long at;

    QueueScan(LongFunction<CompletableFuture<Page>> pages) {
        this.pages = pages;
    }

    /// The first that is `wanted` at `from` or behind it, and before `end`.
    CompletableFuture<Optional<Entry>> first(long from, long end, Predicate<Entry> wanted) {
        at = from;
        return Steps.until(() -> at >= end
                ? completedFuture(Optional.of(Optional.empty()))
                : turnTo(at).thenApply(_ -> {
                    for (var entry : page.entries)
                        if (entry.offset >= at && entry.offset < end && wanted.test(entry))
                            return Optional.of(Optional.of(entry));
                    at = page.nextOffset;
                    return Optional.empty();
                }));
    }

    /// A replica that does not have a message yet must not make it seem that there is none.
    private CompletableFuture<Void> turnTo(long offset) {
        if (offset >= pageOffset && offset < page.nextOffset) return Steps.done();
        return pages.apply(offset).thenAccept(read -> {
            if (read.nextOffset <= offset)
                throw new SiteException(SiteException.Kind.BUSY, "offset " + offset + " is not readable yet");
            page = read;
            pageOffset = offset;
        });
    }
}
