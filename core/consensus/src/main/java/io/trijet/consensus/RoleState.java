// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// State and behaviour of a member's current role. Owned by `RaftMember`, replaced at each change of role.
sealed interface RoleState permits Follower, Candidate, Leader {
    RaftRole role();

    /// Returns the next deadline; `Long.MAX_VALUE` if there is none.
    long deadlineNanos();

    /// Returns true if a leader appears to be alive, in which case the member ignores vote requests (Ongaro's
    /// thesis, 4.2.3).
    boolean hasLiveLeader();

    /// Returns true if the leader is known to be gone rather than merely silent: its connection was lost, or it is
    /// transferring leadership.
    boolean isLeaderGone();

    /// Called if the deadline passed while this member was paused. Returns true if the role has extended the
    /// deadline, to process messages that may have arrived meanwhile.
    boolean extendDeadline();
}
