// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.follower.FollowerRole;
import io.trijet.replication.leader.CommitRule;
import io.trijet.replication.leader.LeaderRole;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.member.ReplicaRole;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The current role of a member, and the transitions between roles. Owned by the shard's lane.
final class CurrentRole {
    private static final Logger logger = LoggerFactory.getLogger(CurrentRole.class);

    private final ReplicationMode mode;
    private final Membership membership;
    private final MemberParts parts;
    private final ReplicaContext context;
    private ReplicaRole role;
    private Leadership reported = new Leadership.Following(-1, Optional.empty());

    /// Starts as a follower without a leader, in the last saved term.
    CurrentRole(ReplicationMode mode, Membership membership, MemberParts parts, ReplicaContext context) {
        this.mode = mode;
        this.membership = membership;
        this.parts = parts;
        this.context = context;
        role = new FollowerRole(parts.store().remembered().term(), Optional.empty(), mode, parts, context);
    }

    ReplicaRole get() {
        return role;
    }

    /// Appends the first record of `term`, and switches to the leader role. Replication and client writes start
    /// only when `lead` is called.
    LeaderRole openTerm(long term, CommitRule rule, String why) throws IOException {
        assert term == parts.store().remembered().term()
                : "opens term " + term + " with " + parts.store().remembered();
        var local = parts.local();
        long openingEnd = local.log().append(RecordKind.TERM_OPENING, term, 0, (_, _) -> {});
        local.log().write();
        parts.meter().add(ReplicationMetric.TERMS_OPENED, 1);
        logger.info(
                "broker={} role=leader term={} why=\"{}\" end={} safeEnd={} node={}",
                parts.shard(),
                term,
                why,
                openingEnd,
                local.safeEnd(),
                membership.self());
        var leading = new LeaderRole(term, openingEnd, rule, membership.others(), parts, context);
        become(leading, why);
        return leading;
    }

    /// Starts replicating in the opened term, and lets the broker accept messages.
    void lead(LeaderRole leading) {
        assert role == leading : "starts " + leading.leadership() + " in the role " + role.name();
        leading.begin();
        context.leadershipChanged();
        parts.local().acknowledgement(leading.acknowledgement());
        parts.local().onAppended();
    }

    /// Becomes a follower in `term`. `leader` is empty if it is not known yet.
    void follow(long term, Optional<NodeId> leader, String why) {
        assert term == parts.store().remembered().term()
                : "follows in term " + term + " with " + parts.store().remembered();
        logger.info(
                "broker={} role=follower term={} leader={} why=\"{}\" node={}",
                parts.shard(),
                term,
                leader.map(NodeId::name).orElse("none"),
                why,
                membership.self());
        become(new FollowerRole(term, leader, mode, parts, context), why);
        context.leadershipChanged();
    }

    void become(ReplicaRole next, String why) {
        var before = role;
        role = next;
        before.end(why);
    }

    /// Notifies the broker of the leader, if that has changed.
    void report(Leadership leadership) {
        if (leadership.equals(reported)) return;
        reported = leadership;
        parts.local().leadership(leadership);
    }
}
