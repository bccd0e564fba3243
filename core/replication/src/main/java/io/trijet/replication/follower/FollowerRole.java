// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.follower;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.leader.FollowerReplicator;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.member.ReplicaRole;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.replication.wire.MemberMessage.Align;
import io.trijet.replication.wire.MemberMessage.Aligned;
import io.trijet.replication.wire.MemberMessage.Append;
import io.trijet.replication.wire.MemberMessage.Appended;
import io.trijet.replication.wire.MemberMessage.Donate;
import io.trijet.replication.wire.MemberMessage.Election;
import io.trijet.replication.wire.MemberMessage.GiveUp;
import io.trijet.replication.wire.MemberMessage.Hello;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.OpenTerm;
import io.trijet.replication.wire.MemberMessage.SnapshotReceived;
import io.trijet.replication.wire.MemberMessage.TermAnswer;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The follower role: receives the log of the one member that may open this term.
///
/// Owned by the shard's lane. Keeps serving data below the safe end while there is no leader.
public final class FollowerRole implements ReplicaRole {
    private final long term;
    private final Optional<NodeId> opener;
    private final ReplicationMode mode;
    private final MemberParts parts;
    private final ReplicaContext context;
    // Set once the opener of the term leads.
    private @Nullable AppendReceiver receiver;
    // Set while the member that opens the term, and is not yet the leader, copies the tail from here.
    private @Nullable FollowerReplicator donation;
    private long donatedLink;

    /// `opener` is the only member that may open `term`; empty if that is this one, or the term is 0.
    public FollowerRole(
            long term, Optional<NodeId> opener, ReplicationMode mode, MemberParts parts, ReplicaContext context) {
        this.term = term;
        this.opener = opener;
        this.mode = mode;
        this.parts = parts;
        this.context = context;
    }

    @Override
    public String name() {
        return "follower";
    }

    @Override
    public Leadership leadership() {
        var following = receiver;
        boolean isLed = following != null && context.isReachable(following.from());
        return new Leadership.Following(term, isLed ? opener : Optional.empty());
    }

    /// True if it is `leader` that is followed, in `term`; or anybody, if that is not known (any more).
    public boolean isOf(long asked, Optional<NodeId> leader) {
        return term == asked && (leader.isEmpty() || leader.equals(opener));
    }

    /// No leader is known, so a leader that restarted may try.
    public boolean isLeaderless() {
        return receiver == null;
    }

    public long leaderEnd() {
        var following = receiver;
        return following == null ? 0 : following.leaderEnd();
    }

    @Override
    public void written() {
        var following = receiver;
        if (following != null) following.written();
    }

    @Override
    public void progressed() {
        var following = receiver;
        if (following != null) following.progressed();
    }

    @Override
    public void hello(NodeId from, Hello hello) throws IOException {
        var giving = donation;
        if (giving != null && giving.to().equals(from)) giving.hello(hello);
    }

    @Override
    public void received(NodeId from, MemberMessage message) throws IOException {
        boolean isOpener = opener.isPresent() && opener.get().equals(from);
        if (!isOpener) {
            parts.meter().add(ReplicationMetric.MALFORMED, 1);
            return;
        }
        switch (message) {
            case Append append -> leader(from).append(append);
            case Align align -> leader(from).align(align);
            case InstallSnapshot snapshot -> leader(from).snapshot(snapshot);
            case GiveUp giveUp -> leader(from).giveUp(giveUp);
            case Donate donate -> donate(donate);
            case Appended appended -> {
                if (donation != null) donation.appended(appended);
            }
            case Aligned aligned -> {
                if (donation != null) donation.aligned(aligned);
            }
            case SnapshotReceived installed -> {
                if (donation != null) donation.installed(installed);
            }
            case OpenTerm _, TermAnswer _, Hello _, Election _, MemberMessage.Upkeep _ -> {}
        }
    }

    private AppendReceiver leader(NodeId from) {
        if (donation != null) donation.stop();
        donation = null;
        var following = receiver;
        if (following == null) {
            following = new AppendReceiver(from, term, mode, parts, context);
            receiver = following;
            context.leadershipChanged();
        }
        return following;
    }

    /// True if that member is about to lead, and takes its log from this one.
    public boolean donatesTo(NodeId member) {
        return donation != null && donation.to().equals(member);
    }

    private void donate(Donate donate) {
        // One that leads needs no tail any more: this request is late.
        boolean isLate = receiver != null || donate.link() <= donatedLink;
        if (isLate) return;
        donatedLink = donate.link();
        donation = new FollowerReplicator(opener.orElseThrow(), term, parts, context, OptionalLong.of(donate.link()));
        donation.greet();
    }

    @Override
    public void tick(long nowNanos) throws IOException {
        var giving = donation;
        if (giving != null) giving.tick(nowNanos);
    }

    @Override
    public void connected(NodeId member) throws IOException {
        var giving = donation;
        if (giving != null && giving.to().equals(member))
            giving.connected(parts.clock().nanos());
    }

    @Override
    public void healthChanged(NodeId member) {
        context.leadershipChanged();
    }

    @Override
    public void end(String why) {
        if (receiver != null) receiver.discardSnapshot();
        if (donation != null) donation.stop();
    }
}
