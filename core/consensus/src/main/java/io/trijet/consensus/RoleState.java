// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// State and behaviour of a member's current role. Owned by `RaftMember`, replaced at each change of role.
sealed interface RoleState permits Follower, Candidate, Leader {
    RaftRole role();

    /// Next deadline; `Long.MAX_VALUE` if there is none.
    long deadlineNanos();

    /// True if there is reason to believe in a live leader: the member then ignores requests for votes
    /// (Ongaro's thesis, 4.2.3).
    boolean isLed();

    /// True if the leader is known to be gone, because its connection was lost or it is transferring leadership,
    /// and is not merely silent.
    boolean isLeaderGone();

    /// Called if the deadline passed while this member itself did not run. True if it waits a little longer,
    /// for messages that may have arrived meanwhile.
    boolean waitsLonger();
}
