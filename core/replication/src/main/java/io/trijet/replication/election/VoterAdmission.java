// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.leader.LeaderRole;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.wire.Voters;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The voters of a shard, and the admission of an unknown data directory as a voter (`raft`).
///
/// Owned by the shard's lane. A directory that replaced another (a wiped disk) may have forgotten a vote. It first
/// replicates the log as a learner; then the leader appends a record that names it, and it counts once the other voters
/// have committed that record without it. Any promise of the lost directory was made in a term that has ended by then,
/// since every member that commits follows this leader's term.
public final class VoterAdmission {
    private static final Logger logger = LoggerFactory.getLogger(VoterAdmission.class);

    private final Membership membership;
    private final MemberParts parts;
    private final ConfigurationHistory configurations;
    private Voters voters;
    private Optional<Proposed> proposed = Optional.empty();

    /// An uncommitted record that allows a member's data directory to vote. It identifies the member by number,
    /// because the member may be removed before the record is committed.
    private record Proposed(int member, String directoryId, long end) {}

    public VoterAdmission(Membership membership, MemberParts parts, ConfigurationHistory configurations)
            throws IOException {
        this.membership = membership;
        this.parts = parts;
        this.configurations = configurations;
        voters = parts.store().voters().orElse(Voters.initialMembers(membership));
        // Allocate the file now, because the disk may be full when the voters change.
        if (parts.store().voters().isEmpty()) parts.store().saveVoters(voters);
    }

    public Voters voters() {
        return voters;
    }

    /// Returns true if this member's data directory is approved for voting, which implies that it has lost no vote
    /// or acknowledged record.
    public boolean isSelfTrusted() {
        return counts(
                membership.numberOf(membership.self()),
                parts.channel().identity().directoryId());
    }

    /// Returns true if the member is a voter, and its current data directory is approved for voting.
    public boolean isVoter(NodeId member) {
        return configurations.isVoter(member) && isTrusted(member);
    }

    /// Returns true if the member's current data directory is approved for voting, which implies that it has lost
    /// no vote or acknowledged record.
    public boolean isTrusted(NodeId member) {
        var directoryId = parts.channel().directoryIdOf(member);
        return directoryId.isPresent() && counts(membership.numberOf(member), directoryId.get());
    }

    private boolean counts(int number, String directoryId) {
        return voters.counts(number, directoryId) && !configurations.isReassigned(number);
    }

    /// Saves a committed list of the data directories that may vote, if it is newer than the current list.
    public void learn(Voters reported) throws IOException {
        if (!reported.isNewerThan(voters)) return;
        parts.store().saveVoters(reported);
        voters = reported;
        logger.info(
                "broker={} voters=\"{}\" position={} node={}",
                parts.shard(),
                Voters.describe(reported, membership.names()),
                reported.position(),
                membership.self());
    }

    /// Revokes the voting rights of all data directories after a forced recovery. The local directory keeps its
    /// right if this member performed the recovery (`isFounder`). Durable on return.
    public void reset(boolean isFounder) throws IOException {
        int own = membership.numberOf(membership.self());
        voters = isFounder ? Voters.UNKNOWN.with(own, parts.channel().identity().directoryId(), 0) : Voters.UNKNOWN;
        parts.store().saveVoters(voters);
        dropProposal();
    }

    /// Appends a record that lets a member with a new data directory vote, and returns true if it did. The member
    /// must first have replicated everything that it may have acknowledged with its old directory. Must be called
    /// on the leader, after the first record of its term is committed.
    public boolean propose(LeaderRole leading, long term) throws IOException {
        assert parts.local().safeEnd() >= leading.openingEnd()
                : "term " + term + " opens at " + leading.openingEnd() + ", past safe end "
                        + parts.local().safeEnd();
        if (proposed.isPresent()) return false;
        for (var member : membership.others()) {
            if (isTrusted(member) || !leading.replicator(member).hasAllOwed()) continue;
            var directoryId = parts.channel().directoryIdOf(member).orElseThrow();
            int number = membership.numberOf(member);
            if (configurations.isReassigned(number)) continue;
            var payload = voters.with(number, directoryId, 0).encoded();
            long end = parts.local()
                    .log()
                    .append(RecordKind.VOTERS, term, (int) payload.byteSize(), (target, _) -> fill(target, payload));
            proposed = Optional.of(new Proposed(number, directoryId, end));
            logger.info("broker={} admitting={} directory={} end={}", parts.shard(), member, directoryId, end);
            return true;
        }
        return false;
    }

    private static void fill(MemorySegment target, MemorySegment payload) {
        target.copyFrom(payload);
    }

    /// Grants the proposed voting rights to a member's data directory once the proposal is committed. Returns true
    /// if they were granted.
    public boolean completeAdmission(long safeEnd) throws IOException {
        if (proposed.isEmpty() || proposed.get().end() > safeEnd) return false;
        var admitted = proposed.get();
        proposed = Optional.empty();
        learn(voters.with(admitted.member(), admitted.directoryId(), admitted.end()));
        parts.meter().add(ReplicationMetric.MEMBERS_ADMITTED, 1);
        return true;
    }

    /// Drops the pending proposal when leadership ends. Its record may or may not be committed; the next leader
    /// proposes it again.
    public void dropProposal() {
        proposed = Optional.empty();
    }
}
