// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.storage.Retention;
import java.util.Collections;
import java.util.List;

/// Decides whether a shard deletes its oldest segment early because disks are filling up. Pure.
///
/// Early deletion loses acknowledged messages on every replica. It is therefore allowed only if the shard cannot
/// continue with the replicas that have space, and can continue once the deletion has relieved the others.
final class DiskPressureRule {
    /// The share of the disk that other data may take, at the default threshold for early deletion. Beyond it, the
    /// logs are not to blame for a full disk, and no segments are deleted early. It scales with the threshold,
    /// because a fixed distance from a low one would leave no room for the indexes.
    private static final int MAX_OTHER_PERMILLE = 750;

    /// A replica's disk pressure, and whether deleting the shard's log would relieve it.
    enum Pressure {
        HAS_ROOM,
        /// The disk is nearly full, and the shard's log is one cause.
        RELIEVABLE,
        /// The disk is nearly full for a reason other than this shard's log, or the replica is unreachable.
        BEYOND_HELP
    }

    private DiskPressureRule() {}

    static Pressure pressure(Retention.Limits limits, DiskState disk, int shard) {
        if (!isNearlyFull(limits, disk)) return Pressure.HAS_ROOM;
        if (isFilledByOtherData(limits, disk)) return Pressure.BEYOND_HELP;
        // Spare a small log while a much larger one on the same disk can still be reduced.
        boolean isLarge = 2 * disk.reclaimableBy(shard) >= Collections.max(disk.reclaimablePermille());
        return isLarge ? Pressure.RELIEVABLE : Pressure.BEYOND_HELP;
    }

    static boolean isNearlyFull(Retention.Limits limits, DiskState disk) {
        return disk.usedPermille() >= 10 * limits.earlyPercent();
    }

    static boolean isFilledByOtherData(Retention.Limits limits, DiskState disk) {
        return disk.fixedPermille()
                > MAX_OTHER_PERMILLE * limits.earlyPercent() / Retention.Limits.DEFAULT.earlyPercent();
    }

    /// Returns whether early deletion is both necessary and sufficient to give a majority of the replicas free
    /// space.
    static boolean deletesEarly(List<Pressure> replicas) {
        int majority = replicas.size() / 2 + 1;
        int withRoom = Collections.frequency(replicas, Pressure.HAS_ROOM);
        return withRoom < majority && withRoom + Collections.frequency(replicas, Pressure.RELIEVABLE) >= majority;
    }
}
