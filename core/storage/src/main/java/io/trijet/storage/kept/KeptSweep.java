// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.storage.StorageContext;
import java.time.Duration;
import java.util.List;

/// Visits all kept files in short steps with pauses, oldest first. A sweep that stops early continues at the same files
/// when it is started again. Owned by the shard's lane.
final class KeptSweep {
    private static final Tunable STEP_FILES = new Tunable("KeptSweep.STEP_FILES", 16, 1);
    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    private final StorageContext context;
    private final KeptMessages kept;
    private final int overlap;
    private final Visitor visitor;
    private final Job job;
    private long position;

    interface Visitor {
        /// Examines consecutive files. Returns false to stop the sweep.
        boolean visit(List<KeptFile> files) throws ColdReadException;
    }

    /// Creates a sweep in which each step also sees the first `overlap` files of the next one.
    KeptSweep(StorageContext context, KeptMessages kept, int overlap, Visitor visitor) {
        this.context = context;
        this.kept = kept;
        this.overlap = overlap;
        this.visitor = visitor;
        job = Job.in(kept.scope(), "visiting kept files", ReadPriority.BACKGROUND, this::step);
    }

    void start() {
        if (!job.isActive()) job.run();
    }

    private Next step() throws ColdReadException {
        int count = context.tuned(STEP_FILES);
        var files = kept.files().from(position, count + overlap);
        boolean isLast = files.isEmpty() || files.getLast() == kept.files().getLast();
        boolean continues = visitor.visit(files);
        if (isLast) position = 0;
        if (isLast || !continues) return Next.DONE;
        position = files.get(count - 1).to();
        return new Next.At(context.clock().nanos() + PAUSE_NANOS);
    }
}
