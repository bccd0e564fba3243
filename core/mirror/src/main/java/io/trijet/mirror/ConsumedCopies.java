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
    /// The current state of the source queue. The group has consumed all messages before `consumedEnd`. `offsetAt`
    /// maps a time to an offset before which all messages were stored earlier.
    record Origin(QueueScan queue, long consumedEnd, LongFunction<CompletableFuture<Long>> offsetAt) {}

    private final Predicate<CopyMark> isOfDestination;
    /// The offset of the last destination message whose copy was searched for. The source queue has no copy of it
    /// below `searchedTo`.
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
