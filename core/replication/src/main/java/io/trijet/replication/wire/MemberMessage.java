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

    /// Returns the link (session id); 0 if the message belongs to no session.
    default long link() {
        return 0;
    }

    /// Messages from a leader, or a member that is opening a term, to a member that replicates its log.
    sealed interface ToFollower extends MemberMessage {}

    /// Responses from a member that replicates another member's log.
    sealed interface ToLeader extends MemberMessage {}

    /// Messages before a promoted member opens its term (`async`, `sync`).
    sealed interface Takeover extends MemberMessage {}

    /// Messages between any two members, in any role and term, about damaged ranges, older copies of data
    /// directories, and the voters.
    sealed interface Upkeep extends MemberMessage {}

    /// Messages about forced recovery (`raft`). Only from feature level 4 on.
    sealed interface Recovery extends Upkeep {}

    /// Reports the sender's generation (its log history since the latest forced recovery). This is the only message
    /// that members of different generations accept from each other.
    record GenerationReport(long term, GenerationState state) implements Recovery {}

    /// Requests a member's state because an operator has asked for a forced recovery. The link is the requester's
    /// number for the request.
    record SurveyRequest(long term, long link) implements Recovery {}

    /// The response to `SurveyRequest`.
    record SurveyResponse(long term, long link, RecoveryRule.Survivor survivor) implements Recovery {}

    /// A handshake with the sender's identity and the state of its log. A request carries a nonce as its link,
    /// which the response echoes.
    record Hello(long term, long link, boolean isResponse, Identity identity, State state) implements MemberMessage {}

    /// The identity of a member, which must be validated before its other messages are accepted.
    record Identity(
            int minVersion,
            int maxVersion,
            String cluster,
            String shard,
            String node,
            String directoryId,
            ReplicationMode mode,
            FlushMode flush) {}

    /// The state of a member. `confirms` is false while it may have lost its hard state (a wiped disk) or records
    /// (a corrupt log); it then does not count toward a quorum. `opened` is the last term that it opened itself,
    /// and `lossy` the highest term known to have been opened with data loss accepted. `voters` are the committed
    /// voters that it knows (`raft`).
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

        /// Returns the term of the record that ends at `position`, which the log must hold. Empty if the listed
        /// terms do not reach back that far.
        public OptionalLong termBefore(long position) {
            boolean isListed = terms.isEmpty() || terms.getFirst().position() <= position;
            if (isListed && position == start.position()) return OptionalLong.of(start.term());
            return terms.stream()
                    .filter(term -> term.position() < position)
                    .mapToLong(TermStart::term)
                    .max();
        }
    }

    /// Exchanges data directory states to detect rollbacks. `yours` is the state that the receiver last reported.
    /// `own` is the sender's state; it is absent until the sender has learned what the receiver remembers of it.
    /// Sent only to members that support protocol version 2.
    record DirectoryReport(long term, Optional<DirectoryState> own, Optional<DirectoryState> yours) implements Upkeep {}

    /// The latest voting configuration that the sender knows to be committed (`raft`). Sent only to members that
    /// support version 3.
    record ConfigurationReport(long term, LoggedConfiguration configuration) implements Upkeep {}

    /// Requests a promise to acknowledge nothing older than `term`, which the sender is about to open. `from` is
    /// the highest term that the sender knew.
    record OpenTerm(long term, boolean byOperator, long from) implements Takeover {}

    /// The response to `OpenTerm`. A granted promise is on disk before it is sent. `known` is the highest term that
    /// the responder knows.
    record OpenTermResponse(long term, boolean isGranted, boolean confirms, long known, LogPoint last)
            implements Takeover {}

    /// An election message between the consensus cores of two members (`raft`).
    record Election(RaftMessage message) implements MemberMessage {
        @Override
        public long term() {
            return message.term();
        }
    }

    /// Asks the receiver to replicate its log to the sender, in the session `link`. The sender needs the latest
    /// records before it becomes the leader of `term`.
    record FetchTail(long term, long link) implements Takeover {}

    /// Instructs the receiver to truncate its log at `common`, the last point that both logs share, from which
    /// replication continues. `last` is the end of the receiver's log as the sender knows it.
    record Align(long term, long link, LogPoint common, LogPoint last, long safeEnd, long lossy)
            implements ToFollower {}

    /// The response to `Align`, or to any message whose link (replication session id) the receiver does not know.
    record Aligned(long term, long link, Outcome outcome, long progress, long cutBytes, long cutMessages)
            implements ToLeader {}

    /// Result of an alignment.
    enum Outcome {
        /// The session is established, and records above the common point were truncated.
        DONE,
        /// The receiver's log has changed, or it does not know the replication session. The sender must repeat
        /// the handshake.
        AGAIN,
        /// The receiver cannot rebuild its state at the common point, and needs a snapshot.
        SEED
    }

    /// Complete records that follow `previous`; an append without records is a heartbeat. `Appended` echoes
    /// `sentNanos`.
    record Append(long term, long link, LogPoint previous, long safeEnd, long sentNanos, MemorySegment records)
            implements ToFollower {}

    /// The follower's progress in this session. `written` is its written end, `progress` its fsynced end (with
    /// `flush=async`: written), and `served` its safe end (high watermark). `isGap` is true if records before the
    /// last append are missing. For `confirms`, see `State`.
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

    /// A chunk of a checkpoint of `total` bytes. The receiver's log continues at `at`, or is reset to it, and the
    /// checkpoint is applied once the log reaches `stateAt`.
    record InstallSnapshot(
            long term, long link, LogPoint at, LogPoint stateAt, long lossy, int total, int offset, MemorySegment bytes)
            implements ToFollower {}

    /// Instructs a member that is no longer a voter to delete its replica, because other members hold the log. Sent
    /// only to members that support version 3.
    record DeleteReplica(long term, long link) implements ToFollower {}

    /// Acknowledges the first `offset` bytes of a snapshot.
    record SnapshotReceived(long term, long link, int offset) implements ToLeader {}

    /// Requests the records between two points, starting at byte `offset`, to repair a corrupt range. Any member
    /// may send it to any other, in any term; the link is the requester's id for the fetch.
    record FetchRange(long term, long link, LogPoint from, LogPoint until, int offset) implements Upkeep {}

    /// A chunk of a requested range; empty if the responder lacks the range, or its own records are corrupt.
    record Range(long term, long link, int offset, MemorySegment records) implements Upkeep {}

    /// Requests kept messages, which are stored outside the log. Sent only to members that support version 3.
    record FetchKept(long term, long link, KeptFetchRequest ask) implements Upkeep {}

    /// The response to `FetchKept`.
    record Kept(long term, long link, KeptFetchResponse answer) implements Upkeep {}

    /// Notifies the sender of a log that its record at `position` is corrupt.
    record CorruptionReport(long term, long link, long position) implements Upkeep {}
}
