// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// One step of a leadership change as this member observed it, for operators and for reports that compare several
/// members.
///
/// `whom` is the leader as far as this member knew: itself in `LEADS` and `SAFE`, empty in `LEADERLESS`. In `VOTED` it
/// is the candidate that got its vote. In `HANDED_OVER`, `why` is the human-readable reason for the transfer; in all
/// other kinds it is empty.
public record LeadershipChange(long wallMillis, Kind kind, long term, Optional<NodeId> whom, String why) {
    /// Kind of change.
    public enum Kind {
        /// The leader is gone, or none is known yet.
        LEADERLESS,
        /// This member cast its only vote of the term, possibly for itself.
        VOTED,
        /// Another member leads.
        FOLLOWS,
        /// This member transferred leadership to the current leader.
        HANDED_OVER,
        /// This member leads.
        LEADS,
        /// The first record of this leader's term was committed, and with it all earlier records.
        SAFE
    }
}
