// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.mirror.QueueReader.UnreadableException;
import io.trijet.tools.mirror.QueueScan.Entry;
import java.time.Duration;
import java.util.function.Predicate;

/// Tells whether a group has consumed, at the source, the copy of a message that was sent to the destination: a mirror
/// in the other direction made it. Asked in the order of the destination's queue. For one group and one such queue;
/// one thread.
final class ConsumedCopies {
    /// A copy is stored after its original, but by another site's clock. One that seems still earlier is not found.
    private static final long CLOCKS_DIFFER_MILLIS = Duration.ofMinutes(5).toMillis();

    /// The source's queue into which the other mirror copies, as it is now. The group has consumed all before
    /// `consumedEnd`.
    record Origin(QueueScan queue, long consumedEnd, Times times) {}

    interface Times {
        /// No message before this offset was stored at that time or later.
        long offsetAt(long epochMillis) throws UnreadableException, InterruptedException;
    }

    private final Predicate<CopyMark> isOfDestination;
    /// The last original that was asked about, and the offset before which its copy is not.
    private long asked = Long.MAX_VALUE;
    private long searchedTo;

    ConsumedCopies(Predicate<CopyMark> isOfDestination) {
        this.isOfDestination = isOfDestination;
    }

    boolean has(Entry original, Origin origin) throws UnreadableException, InterruptedException {
        // Copies are not copied again.
        if (original.mark().isPresent()) return false;
        if (original.offset() < asked)
            searchedTo = origin.times.offsetAt(original.storedMillis() - CLOCKS_DIFFER_MILLIS);
        asked = original.offset();
        var copy = origin.queue.first(searchedTo, origin.consumedEnd, entry -> isCopy(entry, original));
        searchedTo = copy.map(Entry::offset).orElse(Math.max(searchedTo, origin.consumedEnd));
        return copy.isPresent();
    }

    /// A third site may have the same broker names, so the time must fit as well.
    private boolean isCopy(Entry entry, Entry original) {
        return entry.storedMillis() == original.storedMillis()
                && entry.mark()
                        .filter(isOfDestination)
                        .filter(mark -> mark.offset() == original.offset())
                        .isPresent();
    }
}
