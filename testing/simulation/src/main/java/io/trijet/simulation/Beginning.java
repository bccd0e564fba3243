// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

/// The moments at which `AimedFaults` strikes. `Beginnings` detects them.
enum Beginning {
    /// A leader sends a snapshot.
    SNAPSHOT(1),
    /// A replica stores a snapshot.
    INSTALL(1),
    /// A replica that has just stored a snapshot creates a segment for the records up to its state.
    CATCH_UP(1),
    /// A replica notes that it resets its log.
    LOG_RESET(1),
    /// A node finds damage, notes it, or fetches the range.
    REPAIR(1),
    /// A replica fetches a kept file, or the index of an archived one.
    KEPT_FETCH(1),
    /// A node reports a change of voters.
    VOTER_CHANGE(6),
    /// A replica is told to delete itself.
    REPLICA_DELETION(1),
    /// A node creates the first files of a replica.
    NEW_REPLICA(3),
    /// The cluster finishes an upgrade.
    UPGRADE(1),
    /// A replica truncates a diverged tail.
    TRUNCATION(3),
    /// A member asks for votes, or begins a promotion.
    ELECTION(12),
    /// A leader hands its leadership over.
    TRANSFER(6),
    /// A replica stores a new start of its log, or names a kept file, in order to delete what that replaces.
    RETENTION(8),
    /// A process starts after a crash in the middle of a disk call, and deletes what the crash left behind.
    RECOVERY(1);

    private final int oneIn;

    Beginning(int oneIn) {
        this.oneIn = oneIn;
    }

    /// Returns how many of these moments there are for each that gets a fault. The frequent ones are spared more.
    int oneIn() {
        return oneIn;
    }
}
