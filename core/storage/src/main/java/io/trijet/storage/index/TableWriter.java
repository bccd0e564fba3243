// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the `QueueTable` of a new run page by page, so that it is never in memory as a whole.
final class TableWriter {
    private final TablePages pages = new TablePages();
    private final List<QueueTable.Line> lines = new ArrayList<>();
    private final int pageLines;
    private IntSummaryStatistics numbers = new IntSummaryStatistics();

    TableWriter(Tuning tuning) {
        pageLines = tuning.get(TablePages.LINES);
    }

    /// Adds a queue's row to the table, first writing the current page if it is full. `queue` is null if the queue
    /// no longer exists.
    void add(QueueTable.Line line, @Nullable ConsumeQueue queue, RunWriter out) throws IOException {
        if (lines.size() == pageLines) out.putTable(endPage());
        lines.add(line);
        if (queue != null) numbers.accept(queue.number());
    }

    /// Ends the current page and returns its encoded lines, which the caller must write.
    MemorySegment endPage() {
        var page = QueueTable.write(lines);
        if (!lines.isEmpty()) pages.add(page, numbers);
        lines.clear();
        numbers = new IntSummaryStatistics();
        return page;
    }

    TablePages pages() {
        return pages;
    }
}
