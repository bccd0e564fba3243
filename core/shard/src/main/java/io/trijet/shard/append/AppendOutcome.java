// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

/// Outcome of an appended record, as far as it is known. `Write` decides what it means for a request.
public enum AppendOutcome {
    /// The record is committed, with the guarantee of the replication mode.
    SAFE,
    /// The record is stored locally, but no replica is in sync. It is committed once a replica has it.
    NO_REPLICA,
    /// The record is stored locally, but no replica acknowledged it in time. It may still be committed.
    REPLICA_TIMEOUT,
    /// The record is written locally, but the fsync did not complete in time.
    FLUSH_TIMEOUT,
    /// This node lost the leadership, so the record may or may not survive. Send no response and close the
    /// connection.
    UNKNOWN;

    /// Returns whether leadership was lost, so that the record may or may not survive.
    public boolean isUnknown() {
        return this == UNKNOWN;
    }
}
