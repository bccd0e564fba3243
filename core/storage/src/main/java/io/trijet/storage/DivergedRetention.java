// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.util.ArrayList;
import java.util.function.Consumer;

/// Deletes the oldest files in `diverged/` while they exceed their limits, one at a time and without waiting for the
/// disk. Owned by the log's lane.
final class DivergedRetention {
    private final StorageContext context;
    private final DivergedLimits limits;
    private final Consumer<IOException> failed;
    private final Job job;
    private String newest = "";
    private boolean isDeleting;

    DivergedRetention(StorageContext context, DivergedLimits limits, Consumer<IOException> failed) {
        this.context = context;
        this.limits = limits;
        this.failed = failed;
        job = Job.in(context.lane(), "limiting diverged tails", ReadPriority.BACKGROUND, this::step)
                .whenUnreadable(failed);
    }

    /// Applies the limits after the file `name` was added, which is always kept.
    void added(String name) {
        newest = name;
        job.run();
    }

    private Next step() throws IOException, ColdReadException {
        if (isDeleting) return Next.DONE;
        var disk = context.disk().directory(DivergedTails.DIRECTORY);
        var tails = new ArrayList<DivergedTails.TailFile>();
        CachedReads.attemptEach(DivergedTails.names(disk), name -> tails.add(DivergedTails.examine(disk, name)));
        var excess = DivergedTails.excess(tails, limits, newest);
        if (excess.isEmpty()) return Next.DONE;
        DivergedTails.reportDeletion(context, limits, excess.getFirst());
        isDeleting = true;
        disk.delete(excess.getFirst().name(), context.lane(), this::deleted, failed);
        return Next.DONE;
    }

    private void deleted() {
        isDeleting = false;
        job.run();
    }
}
