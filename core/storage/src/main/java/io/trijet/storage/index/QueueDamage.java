// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.ArrayList;

/// Decides what the next startup does about a damaged consume queue file: repair it, or index the log again from its
/// start. Owned by `ConsumeQueues`.
final class QueueDamage {
    private final RunIndex index;
    private final KnownQueues queues;
    private final QueueRuns runs;
    private final DamageMarkers markers;

    QueueDamage(RunIndex index, KnownQueues queues, QueueRuns runs) throws IOException {
        this.index = index;
        this.queues = queues;
        this.runs = runs;
        markers = new DamageMarkers(index.context.disk().directory(ConsumeQueues.DIRECTORY));
    }

    /// Records the damage durably. The newest files cover little of the log, so they are never repaired.
    void found(DamagedRunException damage) throws IOException {
        var all = index.files.runs();
        boolean isOld = all.indexOf(damage.run()) < all.size() - RunFiles.MAX_UNSYNCED;
        if (isOld && damage.isRepairable()) markers.add(damage.run());
        else emptyOnDisk(damage.run());
    }

    /// Gives up the files that are still marked at startup. Returns true if there were any: the index must then be
    /// opened again.
    boolean dropUnrepaired() throws IOException {
        var names = markers.names();
        var oldest = index.files.runs().stream()
                .filter(run -> names.contains(run.name()))
                .findFirst();
        if (oldest.isPresent()) emptyOnDisk(oldest.get());
        for (var name : names) markers.remove(name);
        return oldest.isPresent();
    }

    /// Makes the next opening drop this file and all later ones, and returns it. If an earlier file turns out to be
    /// damaged too, it takes that instead. Preserves each queue's end offset as of the start of the file, because
    /// offsets must never be reused.
    RunFile emptyOnDisk(RunFile run) throws IOException {
        var lines = new ArrayList<QueueTable.Line>();
        try {
            for (var queue : queues.values())
                lines.add(new QueueTable.Line(queue.key(), queue.offsetBefore(run, runs), 0, 0, 0));
        } catch (DamagedRunException earlier) {
            return emptyOnDisk(earlier.run());
        }
        index.files.discard(run, QueueTable.write(lines));
        return run;
    }
}
