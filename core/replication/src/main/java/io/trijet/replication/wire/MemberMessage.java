// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.RaftMessage;
import io.trijet.consensus.RecoveryRule;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.LogPoint;
import io.trijet.storage.TermStart;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The messages between members of a shard.
///
/// Every message carries its sender's term and a link. A link is one session between the sender of a log and its
/// receiver, numbered by the sender; a message of another link is stale and ignored. Any message may be lost,
/// duplicated or reordered.
public sealed interface MemberMessage {
    long term();

    /// 0 for what belongs to no link.
    default long link() {
        return 0;
    }

    /// Messages from a leader, or a member that is opening a term, to a member that replicates its log.
    sealed interface ToFollower extends MemberMessage {}

    /// The answer of a member that takes in another's log.
    sealed interface ToLeader extends MemberMessage {}

    /// Messages before a promoted member opens its term (`async`, `sync`).
    sealed interface Takeover extends MemberMessage {}

    /// Messages between any two members, in any role and term, about damaged ranges, older copies of data
    /// directories, and the voters.
    sealed interface Upkeep extends MemberMessage {}

    /// Messages about forced recovery (`raft`). Only from feature level 4 on.
    sealed interface Recovery extends Upkeep {}

    /// The sender's generation. The only message that members of different generations take from each other.
    record GenerationReport(long term, GenerationState state) implements Recovery {}

    /// Requests a member's state because an operator has asked for a forced recovery. The link is the requester's
    /// number for the request.
    record AskStanding(long term, long link) implements Recovery {}

    /// The answer to `AskStanding`.
    record Standing(long term, long link, RecoveryRule.Survivor survivor) implements Recovery {}

    /// Handshake: the sender's identity and the state of its log. A question carries a nonce as its link,
    /// which the answer repeats.
    record Hello(long term, long link, boolean isAnswer, Identity identity, State state) implements MemberMessage {}

    /// Identity of a member. It must fit before anything else that the member says is believed.
    record Identity(
            int minVersion,
            int maxVersion,
            String cluster,
            String shard,
            String node,
            String directoryId,
            ReplicationMode mode,
            FlushMode flush) {}

    /// State of a member. `confirms` is false while it may have forgotten what it promised (a wiped disk)
    /// or lost what it had (a damaged log): then it counts for nothing. `opened` is the last term it opened itself,
    /// `lossy` the highest term known to have been opened with data loss accepted.
    /// `voters` is what it knows to be committed (`raft`).
    record State(
            boolean leads,
            boolean confirms,
            long opened,
            long lossy,
            LogPoint start,
            LogPoint last,
            long safeEnd,
            List<TermStart> terms,
            Voters voters) {
        public State {
            terms = List.copyOf(terms);
        }

        /// The term of the record that ends at `position`, which the log must hold. Empty if the listed terms do not
        /// reach back that far.
        public OptionalLong termBefore(long position) {
            boolean isListed = terms.isEmpty() || terms.getFirst().position() <= position;
            if (isListed && position == start.position()) return OptionalLong.of(start.term());
            return terms.stream()
                    .filter(term -> term.position() < position)
                    .mapToLong(TermStart::term)
                    .max();
        }
    }

    /// The states of two data directories: the sender's (absent until it has received what the receiver remembers
    /// of it), and the receiver's as last reported to the sender. Sent only to members that support version 2.
    record DirectoryReport(long term, Optional<DirectoryState> own, Optional<DirectoryState> yours) implements Upkeep {}

    /// Which members vote (`raft`), as the sender knows it to be committed. Only to members that speak version 3.
    record ConfigurationReport(long term, LoggedConfiguration configuration) implements Upkeep {}

    /// "Acknowledge nothing older than `term`, which I am about to open." `from` is the highest term the sender
    /// knew.
    record OpenTerm(long term, boolean byOperator, long from) implements Takeover {}

    /// The answer to `OpenTerm`, on disk before it was sent if `granted`; `known` is the highest term known
    /// here.
    record TermAnswer(long term, boolean isGranted, boolean confirms, long known, LogPoint last) implements Takeover {}

    /// About who leads (`raft`): the core of consensus speaks to the other's core.
    record Election(RaftMessage message) implements MemberMessage {
        @Override
        public long term() {
            return message.term();
        }
    }

    /// "Feed me your log on this link, I need its tail before I open `term`."
    record Donate(long term, long link) implements Takeover {}

    /// "Our logs have this point in common: cut yours there, I go on from it." `last` is the log that was
    /// thought of.
    record Align(long term, long link, LogPoint common, LogPoint last, long safeEnd, long lossy)
            implements ToFollower {}

    /// The answer to `Align`, or to anything on a link that is not known here.
    record Aligned(long term, long link, Outcome outcome, long progress, long cutBytes, long cutMessages)
            implements ToLeader {}

    /// Result of an alignment.
    enum Outcome {
        /// The link stands; what is above the common point was cut.
        DONE,
        /// My log is not as you think, or I do not know this link: say hello again.
        AGAIN,
        /// What is derived from my log cannot be rebuilt at that point: give me a checkpoint.
        SEED
    }

    /// Whole records that follow `previous`; none at all is a heartbeat. `sentNanos` comes back in `Appended`.
    record Append(long term, long link, LogPoint previous, long safeEnd, long sentNanos, MemorySegment records)
            implements ToFollower {}

    /// Progress of the receiver on this link: `written` in its file, `progress` on its disk (with
    /// `flush=async`: written). `isGap`: something before what just came is missing. `confirms` as in `State`.
    /// `served` is the safe end as it is known there.
    record Appended(
            long term,
            long link,
            long written,
            long echoNanos,
            boolean isGap,
            boolean confirms,
            long served,
            long progress)
            implements ToLeader {}

    /// A piece of a checkpoint: the receiver's log goes on at `at`, or begins anew there, and once it has
    /// come to `stateAt` these `total` bytes are the state.
    record InstallSnapshot(
            long term, long link, LogPoint at, LogPoint stateAt, long lossy, int total, int offset, MemorySegment bytes)
            implements ToFollower {}

    /// Instructs a member that is no longer a voter to delete its replica, because other members hold the log. Sent
    /// only to members that support version 3.
    record GiveUp(long term, long link) implements ToFollower {}

    /// So much of the checkpoint is here.
    record SnapshotReceived(long term, long link, int offset) implements ToLeader {}

    /// "The records between these points are damaged here: give me them, from `offset` on." Any member may ask
    /// any other, in any term; the link is the asker's number for it.
    record FetchRange(long term, long link, LogPoint from, LogPoint until, int offset) implements Upkeep {}

    /// A piece of a range that was asked for; none at all: it is not here, or not sound here either.
    record Range(long term, long link, int offset, MemorySegment records) implements Upkeep {}

    /// "Give me what you keep besides your log." Only to members that speak version 3.
    record FetchKept(long term, long link, KeptFetchRequest ask) implements Upkeep {}

    /// The answer to `FetchKept`.
    record Kept(long term, long link, KeptFetchResponse answer) implements Upkeep {}

    /// "The record that you sent me at `position` is not sound."
    record Unsound(long term, long link, long position) implements Upkeep {}
}
