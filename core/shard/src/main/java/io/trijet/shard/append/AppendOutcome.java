// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

/// Outcome of an appended record, as far as it is known.
public enum AppendOutcome {
    /// The record is safe (committed), as the mode promises.
    SAFE,
    /// Stored here, but no replica is connected; it becomes safe once one has it.
    NO_REPLICA,
    /// Stored here, but no replica confirmed it in time; it may still become safe.
    REPLICA_TIMEOUT,
    /// Written here, but the disk did not confirm it in time.
    FLUSH_TIMEOUT,
    /// This node lost the leadership, so the record may or may not survive. Send no answer and close the
    /// connection.
    UNKNOWN
}
