// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.DiskSnapshot;
import io.trijet.world.SimulatedDisk;

/// Replaces the contents of a stopped machine's disk, as an operator does.
final class ReplacedDisks {
    private ReplacedDisks() {}

    /// Replaces the disk by an empty one.
    static void empty(SimulatedDisk disk) {
        disk.faults().clear();
        // The last process may have died during a disk call.
        disk.revive();
        for (var directory : disk.tree()) {
            for (var name : directory.names()) directory.delete(name);
            // This simulates a new disk, so a power cut must not bring the old files back.
            SimulatedCluster.orFail(() -> {
                directory.fsyncNames();
                return directory;
            });
        }
    }

    /// Rolls the disk back to its state at the time of the copy. A restore never goes to a full disk.
    static void restore(SimulatedDisk disk, DiskSnapshot copy) {
        disk.faults().clear();
        disk.restoreFreeSpace();
        disk.revive();
        SimulatedCluster.orFail(() -> {
            copy.restoreTo(disk);
            return copy;
        });
    }
}
