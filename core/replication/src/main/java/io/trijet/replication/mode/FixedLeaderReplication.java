// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.TermNumbers;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.follower.FollowerRole;
import io.trijet.replication.leader.CommitRule;
import io.trijet.replication.leader.LeaderRole;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.promotion.PromiseRule;
import io.trijet.replication.promotion.PromotionRule.Cause;
import io.trijet.replication.promotion.TermTakeover;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.replication.wire.MemberMessage.Hello;
import io.trijet.replication.wire.MemberMessage.OpenTerm;
import io.trijet.replication.wire.MemberMessage.OpenTermResponse;
import io.trijet.storage.Log;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replication in `async` and `sync`: the leader is configured, or promoted by an operator; there are no elections.
///
/// Owned by the shard's lane. This class decides whose messages are accepted in which term and changes the role; the
/// roles do the rest. A term is opened, never resumed: it is on disk before it is announced, and messages of older
/// terms are ignored.
final class FixedLeaderReplication extends ReplicatedMember implements TermTakeover.Opener {
    private static final Logger logger = LoggerFactory.getLogger(FixedLeaderReplication.class);

    private static final String ONLY_COPY_DAMAGED =
            "a part of its log that the other nodes need and never received is damaged,"
                    + " so they cannot catch up. Make one of them the leader with 'trijet"
                    + " promote NODE', which discards only data that no other node has";

    private final Log log;
    private boolean hasReportedDamage;

    FixedLeaderReplication(ReplicationMode mode, ReplicationParts given, HardStateStore store) throws IOException {
        super(mode, given, store);
        log = given.log();
    }

    /// Returns true if this member is the configured leader of a newly formatted cluster. It may lead immediately,
    /// because no member can have promised a term yet.
    private boolean isBootstrapping() {
        boolean isConfigured = membership.configuredLeader().equals(membership.self());
        boolean isFresh = store.remembered().term() == 0 && log.end() == 0;
        return isConfigured && isFresh && membership.isInitialMember();
    }

    private int number() {
        return membership.numberOf(membership.self());
    }

    private void tryToReopen() throws IOException {
        long term = store.remembered().term();
        boolean isMine = term > 0 && TermNumbers.opener(term) == number();
        boolean isIdle = role() instanceof FollowerRole following && following.isLeaderless();
        if (isMine && isIdle && confirms() && !isDraining()) open(Cause.RESTART, _ -> {});
    }

    private void open(Cause cause, Consumer<PromoteOutcome> outcome) throws IOException {
        var opening = new TermTakeover(cause, mode, membership, parts, this, outcome);
        current.become(opening, "promoted by an operator");
        opening.begin();
    }

    @Override
    public void lead(long term, boolean isLossAccepted) throws IOException {
        assert TermNumbers.opener(term) == number() : "term " + term + " is not this member's";
        var remembered = store.remembered().withOpened(term);
        store.save(isLossAccepted ? remembered.withLossy(term) : remembered);
        var rule = mode == ReplicationMode.SYNC ? new CommitRule.Copied(1) : new CommitRule.Local();
        current.lead(current.openTerm(term, rule, "this member is the leader"));
    }

    @Override
    public void follow() {
        long term = store.remembered().term();
        current.follow(term, membership.openerAmongOthers(term), "another member is in term " + term);
    }

    /// Adopts `term` if it is higher. Becomes a follower, unless this member is being promoted and can retry with
    /// an even higher term.
    private void learnTerm(long term) throws IOException {
        var remembered = store.remembered();
        if (term <= remembered.term()) return;
        store.save(remembered.withTerm(term));
        boolean continues = role() instanceof TermTakeover opening && opening.onHigherTerm(term);
        if (!continues) follow();
    }

    /// Returns true if another member has records that this one committed as the leader, and has since lost. In
    /// `async` it may then have lost later ones too, which no other member has.
    private boolean provesLostTail(MemberMessage.State other) {
        return mode == ReplicationMode.ASYNC
                && other.last().term() == store.remembered().opened()
                && other.safeEnd() > log.end();
    }

    private void promise(NodeId from, OpenTerm request) throws IOException {
        boolean isTheirs = request.term() > 0 && TermNumbers.opener(request.term()) == membership.numberOf(from);
        if (!isTheirs) {
            meter.add(ReplicationMetric.MALFORMED, 1);
            return;
        }
        boolean isGranted = PromiseRule.grants(store.remembered().term(), request);
        if (isGranted && request.term() > store.remembered().term()) {
            store.save(store.remembered().withTerm(request.term()));
            logger.info("broker={} promised={} to={} node={}", shard, request.term(), from, membership.self());
            follow();
        }
        log.write();
        long term = store.remembered().term();
        assert !isGranted || term >= request.term() : "promises term " + request.term() + " with saved term " + term;
        boolean confirms = confirms() && rollback.isCompared(from);
        send(from, new OpenTermResponse(request.term(), isGranted, confirms, term, log.lastPoint()));
    }

    private void dispatchToRole(NodeId from, MemberMessage message) throws IOException {
        long term = store.remembered().term();
        if (message.term() > term && isFromOpener(from, message)) {
            learnTerm(message.term());
            term = store.remembered().term();
        }
        if (message.term() == term) role().received(from, message);
        else if (message.term() < term) stale(from);
        else meter.add(ReplicationMetric.MALFORMED, 1);
    }

    /// Returns true if this is a replication message from the member that may lead in the message's term. Only that
    /// member can send records in a term that is not yet known locally.
    private boolean isFromOpener(NodeId from, MemberMessage message) {
        boolean isFeeding = message instanceof MemberMessage.ToFollower;
        return isFeeding && TermNumbers.opener(message.term()) == membership.numberOf(from);
    }

    // ---- Calls from the broker

    @Override
    public Leadership leadership() {
        return role().leadership();
    }

    @Override
    public void promote(boolean acceptDataLoss, Consumer<PromoteOutcome> outcome) {
        assert lane.isCurrent() : "promote outside of the lane";
        var rejection = promotionRejection(acceptDataLoss);
        if (rejection.isPresent()) {
            outcome.accept(rejection.get());
        } else if (role() instanceof LeaderRole leading) {
            outcome.accept(new PromoteOutcome.Promoted(leading.leadership().term(), 0, 0));
        } else {
            try {
                open(acceptDataLoss ? Cause.OPERATOR_ACCEPTING_LOSS : Cause.OPERATOR, outcome);
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    private Optional<PromoteOutcome.Rejected> promotionRejection(boolean acceptDataLoss) {
        if (isEnded() || isDraining()) return rejected(membership.self() + " is shutting down");
        if (role() instanceof TermTakeover opening && opening.cause() != Cause.RESTART)
            return rejected("a promotion is already in progress");
        if (!local.state().isAvailable())
            return rejected("this node has not received its broker state yet: promote another node");
        if (!local.isIntact()) return rejected("this node's log is damaged and not repaired yet: promote another node");
        if (!store.remembered().isConfirmed() && !acceptDataLoss)
            return rejected("this node's disk was replaced or rolled back, and it has not caught up with"
                    + " the other nodes yet: promote another node, or start the missing ones."
                    + " Only if they are permanently lost: --accept-data-loss discards what this node lacks");
        var unsure = membership.others().stream()
                .filter(member -> !rollback.isCompared(member))
                .toList();
        if (!unsure.isEmpty() && !acceptDataLoss)
            return rejected("this node is waiting for " + unsure
                    + " to confirm that its disk has not lost data: retry the promotion in a moment."
                    + " Only if they are permanently lost: --accept-data-loss discards what this node lacks");
        return Optional.empty();
    }

    private static Optional<PromoteOutcome.Rejected> rejected(String why) {
        return Optional.of(new PromoteOutcome.Rejected(why));
    }

    @Override
    public void transfer(NodeId to, Consumer<TransferOutcome> outcome) {
        outcome.accept(new TransferOutcome.Rejected("in mode " + mode + " promote " + to + " instead"));
    }

    @Override
    public void confirmLead(Runnable then, Runnable otherwise) {
        if (role() instanceof LeaderRole) then.run();
        else otherwise.run();
    }

    /// Logs an error if this leader's log has corrupt records that no follower has received. An operator must then
    /// promote another member, because the followers cannot know whether those records may be discarded.
    private void reportDamage() {
        boolean isDamaged = isOnlyCopyDamaged();
        if (isDamaged && !hasReportedDamage)
            logger.error("broker={} trouble=\"{}\" node={}", shard, ONLY_COPY_DAMAGED, membership.self());
        hasReportedDamage = isDamaged;
    }

    private boolean isOnlyCopyDamaged() {
        return role() instanceof LeaderRole leading
                && repair.missing()
                        .filter(range -> leading.isAheadOfAll(range.after().position()))
                        .isPresent();
    }

    @Override
    String trouble() {
        var known = super.trouble();
        return known.isEmpty() && isOnlyCopyDamaged() ? ONLY_COPY_DAMAGED : known;
    }

    @Override
    public ReplicationView view() {
        return view(role().name());
    }

    // ---- Mode-specific behaviour

    @Override
    void onStart() throws IOException {
        learnTerm(log.lastPoint().term());
        if (isBootstrapping()) lead(TermNumbers.next(0, number()), false);
        else follow();
    }

    @Override
    void onTick(long nowNanos) throws IOException {
        handshakes.confirmIfAllResponded();
        for (var member : handshakes.missing()) sendHello(member);
        tryToReopen();
        reportDamage();
    }

    @Override
    void onHello(NodeId from, Hello hello) throws IOException {
        if (provesLostTail(hello.state())) store.save(store.remembered().withoutOpened());
        learnTerm(hello.term());
        if (!hello.isResponse()) handshakes.respond(from, hello);
        handshakes.confirmIfAllResponded();
        // A promotion must wait until this member's directory has been checked for a rollback.
        boolean isTooEarly = role() instanceof TermTakeover && !rollback.isCompared(from);
        if (!isTooEarly) role().hello(from, hello);
    }

    @Override
    void onMessage(NodeId from, MemberMessage message) throws IOException {
        if (message instanceof OpenTerm request) promise(from, request);
        else dispatchToRole(from, message);
    }

    @Override
    public boolean remembersAll() {
        return store.remembered().isConfirmed();
    }
}
