// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/// Deletes the index files that a merge has replaced or that have expired, in the background.
///
/// The directory is fsynced before and after each batch. A power failure therefore never keeps a deletion while it
/// undoes an earlier deletion or rename, which would leave a gap in the index. Owned by the shard's lane.
final class ObsoleteRuns {
    private final Disk disk;
    private final Lane lane;
    private final Consumer<IOException> failed;
    /// The batches that are not durably deleted yet. The first is in progress.
    private final ArrayDeque<List<String>> batches = new ArrayDeque<>();
    /// The number of times that `deleteNow` has overtaken the pending callbacks. Their failures still count.
    private int completedCount;

    ObsoleteRuns(Disk disk, Lane lane, Consumer<IOException> failed) {
        this.disk = disk;
        this.lane = lane;
        this.failed = failed;
    }

    /// Schedules the deletion of files that may disappear in any order.
    void add(List<String> names) {
        if (names.isEmpty()) return;
        batches.add(names);
        if (batches.size() == 1) afterFsync(() -> deleteFrom(0));
    }

    private void deleteFrom(int next) {
        var batch = batches.getFirst();
        if (next == batch.size()) afterFsync(this::endBatch);
        else disk.delete(batch.get(next), lane, unlessCompleted(() -> deleteFrom(next + 1)), failed);
    }

    private void endBatch() {
        batches.removeFirst();
        // The next batch may follow a rename that the last fsync did not cover.
        if (!batches.isEmpty()) afterFsync(() -> deleteFrom(0));
    }

    private void afterFsync(Runnable next) {
        disk.fsyncNames(lane, Fsynced.then(unlessCompleted(next)::run, failed));
    }

    private Runnable unlessCompleted(Runnable next) {
        int before = completedCount;
        return () -> {
            if (completedCount == before) next.run();
        };
    }

    /// Completes all deletions, durably. Called before the newest files are removed, so that an obsolete file
    /// cannot take their place after a crash.
    void deleteNow() throws IOException {
        if (batches.isEmpty()) return;
        disk.fsyncNames();
        for (var batch : batches) {
            for (var name : batch) disk.delete(name);
            disk.fsyncNames();
        }
        completedCount++;
        batches.clear();
    }
}
