// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;

/// A sparse index of a run's `QueueTable`, which finds a queue's line on disk without holding anything per queue.
///
/// It divides the table into pages, and knows the range of `ConsumeQueue.number` in each. Tables list queues in the
/// order of their numbers, so only one page can contain a given queue. Only a queue that was recreated can be out of
/// order; then the ranges overlap, and several pages are read. Immutable once the table is complete.
final class TablePages {
    /// The number of rows, one per queue, in a page of an index file's queue table.
    static final Tunable LINES = new Tunable("TablePages.LINES", 64, 1);

    private static final int PAGE_HEAP_BYTES = 40;

    private record Page(int offset, int bytes, int checksum, int lowest, int highest) {}

    private final List<Page> pages = new ArrayList<>();
    private int tableBytes;
    private int highest = -1;
    private boolean isAscending = true;

    /// Registers the next page of an index file's queue table. `numbers` gives the lowest and highest
    /// `ConsumeQueue.number` of the page's queues that still exist.
    void add(MemorySegment page, IntSummaryStatistics numbers) {
        isAscending &= numbers.getMin() > highest;
        highest = numbers.getCount() == 0 ? highest : numbers.getMax();
        pages.add(new Page(tableBytes, (int) page.byteSize(), RunFile.checksum(page), numbers.getMin(), highest));
        tableBytes += (int) page.byteSize();
    }

    int count() {
        return pages.size();
    }

    long heapBytes() {
        return (long) PAGE_HEAP_BYTES * pages.size();
    }

    /// Returns the first page at or after `from` that may list the queue with this number, or `count` if there is
    /// none.
    int next(int number, int from) {
        int page = isAscending ? Math.max(from, Bisection.first(pages, one -> one.highest >= number)) : from;
        while (page < count() && (number < pages.get(page).lowest || number > pages.get(page).highest)) page++;
        return page;
    }

    MemorySegment read(RunFile run, int number) throws DamagedRunException {
        var page = pages.get(number);
        return run.table(page.offset, page.bytes, page.checksum);
    }
}
