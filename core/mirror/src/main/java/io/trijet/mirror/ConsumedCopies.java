// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Tells whether a group has consumed, at the source, the copy of a message that was sent to the destination: a mirror
/// in the other direction made it. Asked in the order of the destination's queue. For one group, one such queue, and
/// one queue of the source into which it may be copied.
final class ConsumedCopies {
    /// That queue of the source as it is now. The group has consumed all before `consumedEnd`. No message before
    /// `offsetAt` a time was stored then or later.
    record Origin(QueueScan queue, long consumedEnd, LongFunction<CompletableFuture<Long>> offsetAt) {}

    private final Predicate<CopyMark> isOfDestination;
    /// The last original that was asked about, and the offset before which its copy is not.
    private long asked = Long.MAX_VALUE;

    private long searchedTo;

    ConsumedCopies(Predicate<CopyMark> isOfDestination) {
        this.isOfDestination = isOfDestination;
    }

    CompletableFuture<Boolean> has(QueueScan.Entry original, Origin origin) {
        // Copies are not copied again.
        if (original.mark().isPresent()) return completedFuture(false);
        var begin = original.offset() < asked
                ? origin.offsetAt.apply(original.storedMillis() - MirrorParts.CLOCKS_DIFFER_MILLIS)
                : completedFuture(searchedTo);
        return begin.thenCompose(from -> origin.queue
                .first(from, origin.consumedEnd, entry -> isCopy(entry, original))
                .thenApply(copy -> {
                    asked = original.offset();
                    searchedTo = copy.map(QueueScan.Entry::offset).orElse(Math.max(from, origin.consumedEnd));
                    return copy.isPresent();
                }));
    }

    /// A third site may have the same broker names, so the time must fit as well.
    private boolean isCopy(QueueScan.Entry entry, QueueScan.Entry original) {
        return entry.storedMillis() == original.storedMillis()
                && entry.mark()
                        .filter(isOfDestination)
                        .filter(mark -> mark.offset() == original.offset())
                        .isPresent();
    }
}
