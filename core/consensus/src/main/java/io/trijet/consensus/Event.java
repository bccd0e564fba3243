// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;

/// An input of the Raft state machine.
public sealed interface Event {
    /// The time of `Consensus.deadlineNanos` has come. Harmless if too early.
    record DeadlinePassed() implements Event {}

    /// Permission to vote and lead. A member has none while its disk may have lost data, its log is
    /// damaged or missing, its disk or lane is stuck, or it drains. A leader without it steps down at once.
    /// False until the first such event.
    record Eligible(boolean canVoteAndLead) implements Event {}

    /// The log's last record has changed: appended, copied or cut. Reported before every election message and
    /// deadline, and by a leader in a transfer before each acknowledgement.
    record LogEndsAt(LogEnd last) implements Event {}

    /// Another configuration holds: a leader appended its record, or this member copied one or cut one off.
    /// Reported together with that, before any other event.
    record Configured(VotingConfiguration configuration) implements Event {}

    /// As leader: end of the record that opens the current term. Nothing is committed before it.
    record Opened(long end) implements Event {}

    /// This member's log is durable (with `flush=async`: written to the file) up to here. Lower than before
    /// after a cut.
    record Persisted(long position) implements Event {}

    /// The connection to the member broke.
    record Lost(int member) implements Event {}

    /// The member sent a message that only the leader of `term` sends (append, align, snapshot, heartbeat).
    record LeaderSeen(int from, long term) implements Event {}

    /// The member sent any other message with a term.
    record TermSeen(int from, long term) implements Event {}

    /// As leader: the member's log is durable up to `position` (0: not aligned yet). `counts`: it is a voter.
    /// `echoNanos` is this member's clock when it sent the message that is answered.
    record Acknowledged(int from, long term, long position, boolean counts, long echoNanos) implements Event {}

    /// A message about elections. `counts`: the sender is a voter, its directory id is known. Other members'
    /// votes do not count, and they get none.
    record Received(int from, boolean counts, RaftMessage message) implements Event {}

    /// The members of each zone, if what is committed must also be durable in two zones; none if it need not. That only
    /// delays commits, so it may change at any time.
    record Zones(List<MemberSet> zones) implements Event {
        public Zones {
            zones = List.copyOf(zones);
        }
    }

    /// Transfer the leadership to the member.
    record Transfer(int to) implements Event {}

    /// Asks whether a read may be served here. Answered by `ReadConfirmed` or `ReadRejected` with the same
    /// token.
    record Read(long token) implements Event {}

    /// As follower: the safe end (Raft's commit index) reported by the leader, capped at the part of the log that
    /// is known to match the leader's.
    record CommittedTo(long position) implements Event {}

    /// This member belongs to a newer generation from now on. What it knew to be committed may be cut off.
    record Recovered(Generation generation) implements Event {}
}
