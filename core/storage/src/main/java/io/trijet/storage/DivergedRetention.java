// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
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
    private String newest = "";
    private boolean isBusy;
    private boolean isStopped;

    DivergedRetention(StorageContext context, DivergedLimits limits, Consumer<IOException> failed) {
        this.context = context;
        this.limits = limits;
        this.failed = failed;
    }

    /// Applies the limits after the file `name` was added, which is always kept.
    void added(String name) {
        newest = name;
        if (!isBusy) step();
    }

    private void step() {
        if (isStopped) return;
        isBusy = true;
        try {
            var disk = context.disk().directory(DivergedTails.DIRECTORY);
            var tails = new ArrayList<DivergedTails.TailFile>();
            CachedReads.attemptEach(DivergedTails.names(disk), name -> tails.add(DivergedTails.examine(disk, name)));
            var excess = DivergedTails.excess(tails, limits, newest);
            isBusy = !excess.isEmpty();
            if (!isBusy) return;
            DivergedTails.reportDeletion(context, limits, excess.getFirst());
            disk.delete(excess.getFirst().name(), context.lane(), this::step, failed);
        } catch (ColdReadException cold) {
            cold.load(context.lane(), ReadPriority.BACKGROUND, this::step);
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    void stop() {
        isStopped = true;
    }
}
