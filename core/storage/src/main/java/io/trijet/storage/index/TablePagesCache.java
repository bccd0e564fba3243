// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;

/// The `TablePages` of the most recently read index files. Those of another file are computed again from its table.
/// Owned by `ConsumeQueues`.
final class TablePagesCache {
    /// The limit is enough for 2,000 files with 800 queues, or 80 files with 20,000.
    private static final Tunable MAX_BYTES = new Tunable("TablePagesCache.MAX_BYTES", 1 << 20, 1);

    private final KnownQueues queues;
    private final SequencedMap<RunFile, TablePages> byUse = new LinkedHashMap<>(16, 0.75f, true);
    private final int pageLines;
    private final int maxBytes;
    private long heapBytes;

    TablePagesCache(KnownQueues queues, Tuning tuning) {
        this.queues = queues;
        pageLines = tuning.get(TablePages.LINES);
        maxBytes = tuning.get(MAX_BYTES);
    }

    TablePages get(RunFile run) throws DamagedRunException {
        var known = byUse.get(run);
        return known != null ? known : read(run, (_, _) -> {});
    }

    /// Reads a file's table, and passes the line of each queue that still exists to `visitor`.
    TablePages read(RunFile run, BiConsumer<ConsumeQueue, QueueTable.Line> visitor) throws DamagedRunException {
        var pages = new TablePages();
        for (var page : pagesOf(run)) {
            var numbers = new IntSummaryStatistics();
            for (var line : QueueTable.read(page)) {
                var queue = queues.get(line.key());
                if (queue == null) continue;
                visitor.accept(queue, line);
                numbers.accept(queue.number());
            }
            pages.add(page, numbers);
        }
        add(run, pages);
        return pages;
    }

    List<MemorySegment> pagesOf(RunFile run) throws DamagedRunException {
        var pages = new ArrayList<MemorySegment>();
        for (var rest = run.table();
                rest.byteSize() > 0;
                rest = rest.asSlice(pages.getLast().byteSize())) pages.add(QueueTable.head(rest, pageLines));
        return pages;
    }

    void add(RunFile run, TablePages pages) {
        heapBytes += pages.heapBytes();
        while (heapBytes > maxBytes && !byUse.isEmpty())
            heapBytes -= byUse.pollFirstEntry().getValue().heapBytes();
        byUse.put(run, pages);
    }

    void clear() {
        byUse.clear();
        heapBytes = 0;
    }

    void dropClosed() {
        byUse.keySet().removeIf(RunFile::isClosed);
        heapBytes = byUse.values().stream().mapToLong(TablePages::heapBytes).sum();
    }

    long heapBytes() {
        return heapBytes;
    }
}
