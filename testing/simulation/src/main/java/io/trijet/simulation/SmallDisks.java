// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.storage.Retention;
import io.trijet.world.World;
import java.util.Set;

/// The plan of a run with `Fault.SMALL_DISKS`. Nothing expires, so the log fills the disks, and only early deletion
/// frees them. The repair adds no space: the cluster must accept sends again by itself.
final class SmallDisks {
    /// The kinds that keep messages for ever, or that change the retention.
    static final Set<Fault> CONFLICTS = Set.of(
            Fault.VERSION_5,
            Fault.FAILING_CONSUMERS,
            Fault.OTHER_CLIENTS,
            Fault.OTHER_FILES,
            Fault.EDIT_SETTINGS,
            Fault.BURST,
            Fault.SMALL_HEAPS);

    private static final long MIN_BYTES = 3 << 20;

    /// The default retention with lower thresholds. On a real disk, the last 5 % are far more than the 1 MiB that a
    /// node
    /// reserves for its own files; on these disks, the last 60 % are.
    private static final Retention.Limits LIMITS =
            new Retention.Limits(Retention.Limits.DEFAULT.keep(), Retention.Limits.DEFAULT.maxBytes(), 30, 40);

    private SmallDisks() {}

    /// Draws a disk's size. In half of the seeds all are equal, and otherwise one fills before the others.
    static long capacityBytes(World world, NodeId machine) {
        if (world.random("equal disks").nextBoolean()) return MIN_BYTES;
        return world.random("disk size of " + machine).nextLong(MIN_BYTES, 2 * MIN_BYTES);
    }

    /// Returns the retention, with the drawn size limit of the topic if no message must outlive it.
    static RetentionPlan retention(RetentionPlan drawn, World world, Set<Fault> faults) {
        boolean isKept =
                drawn.isTopicSized() && !faults.contains(Fault.UPGRADE) && !SimulatedPops.areEnabled(world, faults);
        return new RetentionPlan(
                LIMITS, RetentionPlan.EVERYTHING.forReplicasBytes(), true, isKept ? drawn.topicKibibytes() : 0);
    }
}
