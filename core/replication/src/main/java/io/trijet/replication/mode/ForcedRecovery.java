// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.consensus.Event;
import io.trijet.consensus.LogEnd;
import io.trijet.consensus.RecoveryRule;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Fork;
import io.trijet.replication.Membership;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.RecoveryStatus;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.Sites;
import io.trijet.replication.election.ConfigurationHistory;
import io.trijet.replication.election.VoterAdmission;
import io.trijet.replication.generation.GenerationExchange;
import io.trijet.replication.generation.GenerationStore;
import io.trijet.replication.generation.ReplicaSurvey;
import io.trijet.replication.log.ReplicatedLog;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.wire.GenerationState;
import io.trijet.replication.wire.LoggedConfiguration;
import io.trijet.replication.wire.MemberMessage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Performs forced recoveries (`raft`): creates a generation when an operator requests it, and joins one that another
/// member has created. Owned by the shard's lane.
///
/// The generation is persisted first, and the term last. A start that finds a term below its generation's repeats the
/// steps in between. Every member takes a new directory id, so that only the founder counts until the others are
/// admitted like replaced disks.
final class ForcedRecovery {
    private static final Logger logger = LoggerFactory.getLogger(ForcedRecovery.class);

    private final RaftReplication member;
    private final RaftDriver raft;
    private final VoterAdmission admission;
    private final ConfigurationHistory configurations;
    private final Membership membership;
    private final ReplicatedLog local;
    private final RandomGenerator randomness;
    private final Sites sites;
    private final FeatureLevel level;
    private final GenerationStore store;
    private final GenerationExchange exchange;
    private final ReplicaSurvey survey;

    ForcedRecovery(
            RaftReplication member,
            RaftDriver raft,
            VoterAdmission admission,
            ConfigurationHistory configurations,
            ReplicationParts given)
            throws IOException {
        this.member = member;
        this.raft = raft;
        this.admission = admission;
        this.configurations = configurations;
        membership = member.membership;
        local = member.local;
        randomness = given.environment().randomness();
        sites = given.sites();
        level = given.level();
        store = new GenerationStore(given.memory(), member.clock);
        exchange = new GenerationExchange(membership, member.parts, store);
        survey = new ReplicaSurvey(membership, member.parts, member, randomness);
        member.parts.channel().setGeneration(store.generation());
    }

    void start() throws IOException {
        if (raft.term() < store.generation().firstTerm()) enter();
        else if (!store.isFounder()) local.follow(store.generation());
    }

    GenerationExchange exchange() {
        return exchange;
    }

    RecoveryStatus status() {
        if (store.generation().isFirst() && exchange.conflict().isEmpty()) return RecoveryStatus.NEVER;
        return new RecoveryStatus(
                store.generation(),
                local.isSuperseded() || !exchange.conflict().isEmpty(),
                store.isRestored(),
                waivesZones(),
                store.checkedFrom(),
                exchange.conflict());
    }

    /// Returns the points at which recent forced recoveries may have discarded records. A recovery is included only
    /// while the broker still checks consumer offsets for its effects.
    List<Fork> forks() {
        long from = store.checkedFrom().orElse(Long.MAX_VALUE);
        return store.generation().foundings().stream()
                .map(founding -> new Fork(
                        Fork.Cause.RECOVERY,
                        founding.firstTerm(),
                        founding.fork().position()))
                .filter(fork -> fork.position() >= from)
                .toList();
    }

    /// Returns true while a forced recovery suspends the two-zone requirement, which lasts until a second zone has
    /// a voter again.
    private boolean waivesZones() {
        if (store.isRestored() || sites.acknowledgingZones().isEmpty()) return false;
        var zones = configurations.voting().voters().stream().mapToObj(this::zoneOf);
        return zones.distinct().count() == 1;
    }

    private String zoneOf(int number) {
        return membership.member(number).map(sites::zoneOf).orElse("");
    }

    /// Called with every heartbeat. `isComplete` returns true once all desired members are voters.
    void tick(long nowNanos, BooleanSupplier isComplete) throws IOException {
        exchange.tick(nowNanos);
        survey.tick(nowNanos);
        if (!store.generation().isFirst() && store.hasRoom())
            store.tick(!store.isRestored() && isComplete.getAsBoolean() && !waivesZones());
    }

    void received(NodeId from, MemberMessage.Recovery message) throws IOException {
        switch (message) {
            case MemberMessage.GenerationReport report -> onGenerationReport(from, report.state());
            case MemberMessage.SurveyRequest ask ->
                member.send(from, new MemberMessage.SurveyResponse(raft.term(), ask.link(), localState()));
            case MemberMessage.SurveyResponse standing -> survey.received(from, standing);
        }
    }

    private void onGenerationReport(NodeId from, GenerationState reported) throws IOException {
        switch (store.generation().relationOf(reported.generation(), raft.term())) {
            case SAME -> {
                if (store.hasRoom()) store.learn(reported);
                if (member.parts.channel().directoryIdOf(from).isEmpty()) member.handshakeNeeded(from);
            }
            case ANCESTOR -> exchange.differs(from);
            case DESCENDANT -> {
                if (store.hasRoom()) join(from, reported);
                else exchange.lacksRoom(from, reported.generation());
            }
            case RIVAL -> exchange.recordRival(from, reported.generation());
        }
    }

    /// Joins a forced recovery that another member has performed. If the recovery discards local records that may
    /// have been committed, consumers may already have read them, so this starts checking consumer offsets. It does
    /// so even if the other member assumed that nothing was lost.
    private void join(NodeId from, GenerationState reported) throws IOException {
        var newer = reported.generation();
        long fork = newer.forkAfter(local.log().lastPoint().term());
        boolean hasMore = local.safeEnd() > fork
                || (reported.checkNanos() > 0 && local.log().end() > fork);
        logger.warn(
                "broker={} joining the forced recovery reported by"
                        + " {} generation={} fork={} end={} safeEnd={} node={}",
                member.shard,
                from,
                newer.number(),
                fork,
                local.log().end(),
                local.safeEnd(),
                membership.self());
        member.meter.add(ReplicationMetric.GENERATIONS_JOINED, 1);
        store.enter(newer, false, hasMore ? OptionalLong.of(fork) : OptionalLong.empty());
        store.learn(reported);
        enter();
    }

    private void createGeneration(boolean mayLose) throws IOException {
        var log = local.log();
        var durable = log.pointAt(log.persistedEnd());
        var end = new LogEnd(durable.term(), durable.position());
        int own = raft.number(membership.self());
        var newer = store.generation()
                .next(
                        raft.term(),
                        randomness.nextLong(),
                        own,
                        end,
                        exchange.rivals().values());
        logger.warn(
                "broker={} forced recovery generation={} fork={} mayLose={} node={}",
                member.shard,
                newer.number(),
                newer.fork(),
                mayLose,
                membership.self());
        member.meter.add(ReplicationMetric.FORCED_RECOVERIES, 1);
        // Check consumers even if nothing seems lost: other nodes may have relaxed the zone requirement
        // unnoticed.
        store.enter(newer, true, OptionalLong.of(newer.fork()));
        enter();
    }

    private void enter() throws IOException {
        var generation = store.generation();
        member.parts.channel().setGeneration(generation);
        member.handshakes.forget();
        if (store.isFounder()) local.clearSuperseded();
        else local.follow(generation);
        member.rollback.resetDirectoryId();
        admission.reset(store.isFounder());
        var founders = new LoggedConfiguration(generation.firstTerm(), generation.founders(), membership.names());
        var _ = configurations.learn(founders);
        member.store.save(member.store.remembered().withLossy(generation.firstTerm()));
        raft.decide(new Event.Recovered(generation));
        local.listener().recovered();
        exchange.entered();
        member.directoryIdChanged();
    }

    // ---- Operator requests

    void recover(RecoveryRequest request, Consumer<RecoveryOutcome> outcome) throws IOException {
        var rejection = rejection();
        if (rejection.isPresent()) outcome.accept(rejection.get());
        else survey.request(responses -> outcome.accept(decide(request, responses)));
    }

    /// Returns the reason for rejecting a recovery request, if any. An empty data directory has a separate error
    /// message, because it does not know the cluster's feature level yet.
    private Optional<RecoveryOutcome> rejection() {
        if (survey.isBusy()) return Optional.of(rejected("another recovery request is being evaluated: try again"));
        return level.rejection(FeatureLevel.RECOVERY, "forced recoveries")
                .map(tooLow -> local.log().end() > 0
                        ? tooLow.message()
                        : membership.self() + " has no replica: start a node that has one,"
                                + " or restore a backup, which loses all newer messages")
                .map(this::rejected);
    }

    private RecoveryOutcome rejected(String why) {
        return RecoveryOutcome.rejected(why, store.generation().number());
    }

    private RecoveryOutcome decide(RecoveryRequest request, SortedMap<NodeId, RecoveryRule.Survivor> responses)
            throws IOException {
        var rivals = exchange.rivals().keySet();
        if (rivals.isEmpty() && !exchange.conflict().isEmpty()) return rejected(exchange.conflict());
        responses.put(membership.self(), localState());
        var planner = new RecoveryPlanner(
                member, responses, rivals, store.generation().number());
        if (!rivals.isEmpty() && !request.keepsThisSide())
            return planner.without(RecoveryOutcome.Verdict.CONTESTED, exchange.conflict());
        var survivors = List.copyOf(responses.values());
        var plan = planner.plan(
                rivals.isEmpty() ? RecoveryRule.decide(survivors, this::zoneOf) : RecoveryRule.overRival(survivors));
        boolean isRequested = !request.isDryRun() && (request.acceptsDataLoss() || !plan.mayLose());
        boolean isOwn = plan.founder().equals(Optional.of(membership.self()));
        if (plan.verdict() != RecoveryOutcome.Verdict.POSSIBLE || !isOwn) return plan;
        if (!store.hasRoom()) return rejected("the disk of " + membership.self() + " is full: free some space");
        if (!isRequested) return plan;
        createGeneration(plan.mayLose());
        return new RecoveryOutcome(
                RecoveryOutcome.Verdict.DONE,
                plan.why(),
                plan.founder(),
                plan.loss(),
                store.generation().number(),
                plan.replicas());
    }

    private RecoveryRule.Survivor localState() throws IOException {
        local.log().write();
        var last = local.log().lastPoint();

        return new RecoveryRule.Survivor(
                raft.number(membership.self()),
                new LogEnd(last.term(), last.position()),
                local.advertisedSafeEnd(),
                configurations.voting(),
                local.isIntact() && local.state().isAvailable(),
                member.confirms(),
                raft.workingLeader(),
                !sites.acknowledgingZones().isEmpty() && !sites.isRelaxedElsewhere());
    }
}
