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

    /// By number: the member may leave before its record is safe.
    private record Proposed(int member, String directoryId, long end) {}

    public VoterAdmission(Membership membership, MemberParts parts, ConfigurationHistory configurations)
            throws IOException {
        this.membership = membership;
        this.parts = parts;
        this.configurations = configurations;
        voters = parts.store().voters().orElse(Voters.initialMembers(membership));
        // Now there is room for it on the disk, which there may not be when they change.
        if (parts.store().voters().isEmpty()) parts.store().saveVoters(voters);
    }

    public Voters voters() {
        return voters;
    }

    /// Nothing that this directory may have promised is forgotten.
    public boolean isSelfTrusted() {
        return counts(
                membership.numberOf(membership.self()),
                parts.channel().identity().directoryId());
    }

    /// The member votes, with the directory that it now runs on.
    public boolean isVoter(NodeId member) {
        return configurations.isVoter(member) && isTrusted(member);
    }

    /// Nothing that the directory on which the member now runs may have promised is forgotten.
    public boolean isTrusted(NodeId member) {
        var directoryId = parts.channel().directoryIdOf(member);
        return directoryId.isPresent() && counts(membership.numberOf(member), directoryId.get());
    }

    private boolean counts(int number, String directoryId) {
        return voters.counts(number, directoryId) && !configurations.isReassigned(number);
    }

    /// Another member knows this to be committed.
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

    /// A generation begins: no directory counts but that of this member, if it is the founder. Durable on return.
    public void beginAnew(boolean isFounder) throws IOException {
        int own = membership.numberOf(membership.self());
        voters = isFounder ? Voters.UNKNOWN.with(own, parts.channel().identity().directoryId(), 0) : Voters.UNKNOWN;
        parts.store().saveVoters(voters);
        forget();
    }

    /// As leader of `term`, whose opening is committed: admits one member that lacks nothing it may have confirmed,
    /// if there is one. True if a record was appended.
    public boolean propose(LeaderRole leading, long term) throws IOException {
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

    /// As leader: what was proposed is safe now? True if somebody was admitted.
    public boolean settle(long safeEnd) throws IOException {
        if (proposed.isEmpty() || proposed.get().end() > safeEnd) return false;
        var admitted = proposed.get();
        proposed = Optional.empty();
        learn(voters.with(admitted.member(), admitted.directoryId(), admitted.end()));
        parts.meter().add(ReplicationMetric.MEMBERS_ADMITTED, 1);
        return true;
    }

    /// This member leads no more: what it proposed may or may not become committed. The next leader proposes
    /// again.
    public void forget() {
        proposed = Optional.empty();
    }
}
