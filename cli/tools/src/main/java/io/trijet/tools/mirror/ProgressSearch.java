// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.mirror.QueueReader.UnreadableException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds where a consumer group goes on in a queue of copies: behind the copies that it has consumed at the source,
/// and never behind one that it has not.
///
/// The copies of each source queue keep the order of their originals and say where these are. So they are found by
/// binary search, whatever else was sent to the queue. Where several queues go into one, the slowest decides.
final class ProgressSearch {
    /// A copy at `queueOffset` of the destination's queue.
    record Copy(long queueOffset, CopyMark mark) {}

    /// Reads the destination's queue.
    interface Copies {
        /// The first that is `wanted` at `from` or behind it, and before `end`.
        Optional<Copy> first(long from, long end, Predicate<CopyMark> wanted)
                throws UnreadableException, InterruptedException;
    }

    /// A queue of the source, in which the group wants `nextOffset`. `isConsumed`: that is the queue's end, which
    /// saves a long search for copies that are not there.
    record Source(Predicate<CopyMark> owns, long nextOffset, boolean isConsumed) {}

    /// `consumedEnd` is right behind the last copy that is consumed, `unconsumed` at the first that is not. Where
    /// there is none, they are the beginning and the end of what was searched.
    private record Border(long consumedEnd, long unconsumed) {}

    private final Copies copies;

    ProgressSearch(Copies copies) {
        this.copies = copies;
    }

    /// At `begin` or behind it. Only what lies before `end` is looked at.
    long nextOffset(List<Source> sources, long begin, long end) throws UnreadableException, InterruptedException {
        long limit = end;
        for (var source : sources) {
            if (!source.isConsumed) limit = border(source.owns, source.nextOffset, begin, limit).unconsumed;
        }
        Predicate<CopyMark> ofAny = mark -> sources.stream().anyMatch(source -> source.owns.test(mark));
        return border(ofAny, Long.MAX_VALUE, begin, limit).consumedEnd;
    }

    /// Of the copies that are `wanted`, those count as consumed whose originals lie before `nextOffset`.
    private Border border(Predicate<CopyMark> wanted, long nextOffset, long begin, long end)
            throws UnreadableException, InterruptedException {
        long low = begin;
        long high = end;
        long unconsumed = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var copy = copies.first(middle, high, wanted);
            if (copy.isPresent() && copy.get().mark.offset() < nextOffset) {
                low = copy.get().queueOffset + 1;
            } else {
                high = middle;
                if (copy.isPresent()) unconsumed = copy.get().queueOffset;
            }
        }
        return new Border(low, unconsumed);
    }
}
