// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.List;

/// Truncates the files of the consume queues. Owned by `ConsumeQueues`.
record QueueTruncation(RepairableIndex index, KnownQueues queues, QueueRuns runs, RowBlocks blocks) {
    /// Removes the entries at or above `cut` from the newest file, which is deleted or replaced by a shorter one.
    void dropLast(long cut) throws IOException {
        var run = index.files.runs().getLast();
        try {
            if (run.from() < cut && !index.fitsInMemory(run.dataBytes() / EntryLayout.BYTES)) {
                shorten(run, cut);
                return;
            }
            for (var queue : queues.values()) queue.dropExtent(run, cut, runs, blocks);
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
        index.files.dropLast();
    }

    private void shorten(RunFile run, long cut) throws IOException {
        var content = new MergedQueues(queues, runs, List.of(run), cut, index.tuning);
        var shorter = index.files.shortenLast(cut, content);
        runs.added(shorter, content.pages());
        for (var queue : queues.values()) if (queue.spans(run)) queue.shortened(runs.extent(queue, shorter));
    }
}
