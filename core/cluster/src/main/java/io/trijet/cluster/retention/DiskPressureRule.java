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
    /// Early deletion leaves the logs at least this share of the disk. If other data leaves them less, the logs are
    /// not what fills the disk.
    private static final int LEFT_TO_THE_LOGS_PERMILLE = 100;

    /// What deleting a shard's log would do for one replica.
    enum Pressure {
        HAS_ROOM,
        /// The disk is tight, and the shard's log is a cause.
        RELIEVABLE,
        /// The disk is tight for another reason, or the replica is gone.
        BEYOND_HELP
    }

    private DiskPressureRule() {}

    static Pressure pressure(Retention.Limits limits, DiskState disk, int shard) {
        if (!isTight(limits, disk)) return Pressure.HAS_ROOM;
        if (isFilledByOtherData(limits, disk)) return Pressure.BEYOND_HELP;
        // A small log is not emptied while a large one on the same disk still has much to give.
        boolean isLarge = 2 * disk.reclaimableBy(shard) >= Collections.max(disk.reclaimablePermille());
        return isLarge ? Pressure.RELIEVABLE : Pressure.BEYOND_HELP;
    }

    static boolean isTight(Retention.Limits limits, DiskState disk) {
        return disk.usedPermille() >= 10 * limits.earlyPercent();
    }

    static boolean isFilledByOtherData(Retention.Limits limits, DiskState disk) {
        return disk.fixedPermille() > 10 * limits.earlyPercent() - LEFT_TO_THE_LOGS_PERMILLE;
    }

    /// The shard needs a majority of these replicas to store messages.
    static boolean deletesEarly(List<Pressure> replicas) {
        int majority = replicas.size() / 2 + 1;
        int withRoom = Collections.frequency(replicas, Pressure.HAS_ROOM);
        return withRoom < majority && withRoom + Collections.frequency(replicas, Pressure.RELIEVABLE) >= majority;
    }
}
