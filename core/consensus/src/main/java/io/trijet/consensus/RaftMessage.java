// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Election messages between members.
public sealed interface RaftMessage {
    long term();

    /// Requests a pre-vote: whether the receiver would vote for the sender in `term`, which has not started yet.
    /// `leaderIsGone` is true if the sender has lost its connection to the leader.
    record AskPreVote(long term, LogEnd last, boolean leaderIsGone) implements RaftMessage {}

    /// The response to a pre-vote request. `term` is the requested term if granted, otherwise the responder's own.
    record PreVote(long term, boolean granted) implements RaftMessage {}

    /// Requests a vote. If `isTransfer` is set, the leader has asked for this election, so voters must not refuse
    /// because they still have a live leader.
    record AskVote(long term, LogEnd last, boolean isTransfer) implements RaftMessage {}

    /// The response to a vote request. A rejection also informs a member with a stale term of the current one.
    record Vote(long term, boolean granted) implements RaftMessage {}

    /// The leader of `term` asks the target of a transfer to become a candidate now (etcd: `MsgTimeoutNow`).
    record TakeOver(long term) implements RaftMessage {}
}
