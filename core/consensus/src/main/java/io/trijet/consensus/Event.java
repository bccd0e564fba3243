// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;

/// An input of the Raft state machine.
public sealed interface Event {
    /// `Consensus.deadlineNanos` has been reached. An early event is ignored.
    record DeadlinePassed() implements Event {}

    /// Whether this member may vote and lead; false until the first such event. A member is ineligible while its
    /// disk may have lost data, its log is corrupt or missing, its disk or lane is stalled, or it is draining. An
    /// ineligible leader steps down immediately.
    record Eligible(boolean canVoteAndLead) implements Event {}

    /// Whether this member would need a long time before it could serve as the leader; false until the first such
    /// event. It still votes. But it ignores a leadership transfer, and campaigns only after the others have had
    /// their chance.
    record Behind(boolean isBehind) implements Event {}

    /// The end of the log has moved through an append or a truncation. This need not be reported at once, only
    /// before the next election message or deadline. During a leadership transfer it must also precede each
    /// acknowledgement.
    record LogEndsAt(LogEnd last) implements Event {}

    /// The voting configuration has changed, because a configuration record was appended, replicated or truncated.
    /// Must be reported together with that change, before any other event.
    record Configured(VotingConfiguration configuration) implements Event {}

    /// The leader has appended the first record of its term; `end` is that record's end position. The commit
    /// position does not advance until that record is committed.
    record Opened(long end) implements Event {}

    /// This member's log is durable (with `flush=async`: written to the file) up to `position`, which decreases
    /// after a truncation.
    record Persisted(long position) implements Event {}

    /// The connection to the member broke.
    record Lost(int member) implements Event {}

    /// The member sent a message that only the leader of `term` sends (append, align, snapshot, heartbeat).
    record LeaderSeen(int from, long term) implements Event {}

    /// A member sent a message that carries `term`, but does not identify its sender as the leader.
    record TermSeen(int from, long term) implements Event {}

    /// A follower has reported to the leader that its log is durable up to `position` (0 until it is known to match
    /// the leader's). `counts` is true if the follower counts toward the quorum. `echoNanos` is the time at which
    /// the leader sent the acknowledged message.
    record Acknowledged(int from, long term, long position, boolean counts, long echoNanos) implements Event {}

    /// An election message has arrived. `counts` is true if the sender's data directory is approved for voting, and
    /// known not to have lost data. Other senders are granted no votes, and their own votes are ignored.
    record Received(int from, boolean counts, RaftMessage message) implements Event {}

    /// The members of each zone if a commit requires durability in two zones; otherwise empty. This requirement
    /// only delays commits, so it may change at any time.
    record Zones(List<MemberSet> zones) implements Event {
        public Zones {
            zones = List.copyOf(zones);
        }
    }

    /// Requests a leadership transfer to member `to`.
    record Transfer(int to) implements Event {}

    /// Requests confirmation that this member may serve a read. Results in `ReadConfirmed` or `ReadRejected` with
    /// the same token.
    record Read(long token) implements Event {}

    /// A follower has learned the leader's commit position. `position` is capped at the part of the log that is
    /// known to match the leader's.
    record CommittedTo(long position) implements Event {}

    /// This member has performed or learned of a forced recovery, after which previously committed records may be
    /// truncated.
    record Recovered(Generation generation) implements Event {}
}
