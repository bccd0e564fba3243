// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Determines whether a consumer group has consumed, at the source, the copy that a mirror in the opposite direction
/// made of a message sent to the destination. Queried in the order of the destination's queue. An instance covers one
/// group, one destination queue, and one source queue into which that queue may be mirrored.
final class ConsumedCopies {
    /// A source queue in which to search for copies. The consumer group has consumed all messages before
    /// `consumedEnd`. `offsetAt` returns the offset from which to search for messages stored at or after a given
    /// time.
    record Origin(QueueScan queue, long consumedEnd, LongFunction<CompletableFuture<Long>> offsetAt) {}

    private final Predicate<CopyMark> isOfDestination;
    /// The destination offset of the message that the previous call to `has` looked for. A call for this or a later
    /// message continues the scan of the source queue at `searchedTo`, instead of starting over.
    private long queriedOffset = Long.MAX_VALUE;

    private long searchedTo;

    ConsumedCopies(Predicate<CopyMark> isOfDestination) {
        this.isOfDestination = isOfDestination;
    }

    CompletableFuture<Boolean> has(QueueScan.Entry original, Origin origin) {
        var begin = original.offset() < queriedOffset
                ? origin.offsetAt.apply(original.storedMillis() - MirrorParts.MAX_CLOCK_SKEW_MILLIS)
                : completedFuture(searchedTo);
        return begin.thenCompose(from -> origin.queue
                .first(from, origin.consumedEnd, entry -> isCopy(entry, original))
                .thenApply(copy -> {
                    queriedOffset = original.offset();
                    searchedTo = copy.map(QueueScan.Entry::offset).orElse(Math.max(from, origin.consumedEnd));
                    return copy.isPresent();
                }));
    }

    private boolean isCopy(QueueScan.Entry entry, QueueScan.Entry original) {
        return entry.place().id() == original.place().id()
                && entry.mark().filter(isOfDestination).isPresent();
    }
}
