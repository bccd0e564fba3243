// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.mirror.QueueReader.UnreadableException;
import io.trijet.tools.mirror.QueueScan.Entry;
import java.util.List;
import java.util.function.Predicate;

/// Finds where a consumer group goes on in a queue of the destination: at the first message that it has consumed at
/// neither site.
///
/// The copies of each source queue keep the order of their originals and say where these are, so the first that is not
/// consumed is found by binary search. Where several queues go into one, the slowest decides. Whatever else lies before
/// that copy is passed only if the group has consumed it at the source.
final class ProgressSearch {
    /// A queue of the source, in which the group wants `nextOffset`. `isConsumed`: that is the queue's end, which
    /// saves a long search for copies that are not there.
    record Source(Predicate<CopyMark> owns, long nextOffset, boolean isConsumed) {}

    /// Whether the group has consumed, at the source, a message that this mirror did not bring.
    interface Others {
        boolean isConsumed(Entry message) throws UnreadableException, InterruptedException;
    }

    /// `isHeld`: the message there is not of this mirror.
    record Stop(long nextOffset, boolean isHeld) {}

    private final QueueScan queue;
    private final CopyRanges copies;

    ProgressSearch(QueueScan queue, CopyRanges copies) {
        this.queue = queue;
        this.copies = copies;
    }

    /// At `begin` or behind it. Only what lies before `end` is looked at.
    Stop stop(List<Source> sources, Others others, long begin, long end)
            throws UnreadableException, InterruptedException {
        long limit = Math.max(begin, end);
        for (var source : sources) if (!source.isConsumed) limit = firstUnconsumed(source, begin, limit);
        for (long at = copies.skip(begin); at < limit; at = copies.skip(at)) {
            var next = queue.first(at, limit, _ -> true);
            if (next.isEmpty()) break;
            var entry = next.get();
            at = entry.offset() + 1;
            if (sources.stream().anyMatch(source -> isOf(source, entry))) copies.add(entry.offset(), at);
            else if (!others.isConsumed(entry)) return new Stop(entry.offset(), true);
        }
        return new Stop(limit, false);
    }

    private static boolean isOf(Source source, Entry entry) {
        return entry.mark().filter(source.owns).isPresent();
    }

    /// `end` if there is none.
    private long firstUnconsumed(Source source, long begin, long end) throws UnreadableException, InterruptedException {
        long low = begin;
        long high = end;
        long unconsumed = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var copy = queue.first(middle, high, entry -> isOf(source, entry));
            if (copy.isPresent() && copy.get().mark().orElseThrow().offset() < source.nextOffset) {
                low = copy.get().offset() + 1;
            } else {
                high = middle;
                if (copy.isPresent()) unconsumed = copy.get().offset();
            }
        }
        return unconsumed;
    }
}
