// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Election messages between members.
public sealed interface RaftMessage {
    long term();

    /// Asks for a pre-vote: would the receiver vote for the sender in `term`, which is not opened yet?
    /// `leaderIsGone`: the sender's connection to the leader broke.
    record AskPreVote(long term, LogEnd last, boolean leaderIsGone) implements RaftMessage {}

    /// `term` is the requested one if granted, else the sender's own.
    record PreVote(long term, boolean granted) implements RaftMessage {}

    /// Requests a vote. `isTransfer`: the leader itself is transferring leadership, so a live leader is no reason
    /// to reject the request.
    record AskVote(long term, LogEnd last, boolean isTransfer) implements RaftMessage {}

    /// A rejection also informs a sender with an older term of the newer one.
    record Vote(long term, boolean granted) implements RaftMessage {}

    /// The leader of `term` asks the target of a transfer to become a candidate now (etcd: `MsgTimeoutNow`).
    record TakeOver(long term) implements RaftMessage {}
}
