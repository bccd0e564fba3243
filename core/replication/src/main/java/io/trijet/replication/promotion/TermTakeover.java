// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.promotion;

import io.trijet.environment.NodeId;
import io.trijet.replication.Fork;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.TermNumbers;
import io.trijet.replication.follower.AppendReceiver;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.member.ReplicaRole;
import io.trijet.replication.promotion.PromotionRule.Cause;
import io.trijet.replication.promotion.PromotionRule.Decision;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.replication.wire.MemberMessage.Align;
import io.trijet.replication.wire.MemberMessage.Append;
import io.trijet.replication.wire.MemberMessage.FetchTail;
import io.trijet.replication.wire.MemberMessage.Hello;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.OpenTerm;
import io.trijet.replication.wire.MemberMessage.OpenTermResponse;
import io.trijet.storage.LogPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role of a member that is about to open a term (`async`, `sync`): queries the state of all members, obtains their
/// promise to acknowledge nothing older, fetches the tail that it lacks, and only then becomes the leader.
///
/// Owned by the shard's lane. A restarted leader retries until all members agree; an operator's promotion fails once it
/// stops progressing, and its outcome is reported. If it is rejected after the first round, nothing has changed.
public final class TermTakeover implements ReplicaRole {
    private static final Logger logger = LoggerFactory.getLogger(TermTakeover.class);
    private static final int MAX_ROUNDS = 5;

    private final Cause cause;
    private final ReplicationMode mode;
    private final Membership membership;
    private final MemberParts parts;
    private final Opener opener;
    private final ReplicaContext context;
    private final Consumer<PromoteOutcome> outcome;
    private final SequencedMap<NodeId, Hello> answered = new TreeMap<>();
    /// This member's log before the promotion, which may truncate it.
    private final CommittedLog ownLog;

    private Phase phase;
    private int rounds;

    /// The member that is being promoted. It becomes the leader on success, and a follower otherwise.
    public interface Opener extends ReplicaContext {
        /// Opens `term` and becomes its leader.
        void lead(long term, boolean isLossAccepted) throws IOException;

        /// Abandons the attempt, and waits for another member to open a term.
        void follow() throws IOException;
    }

    private sealed interface Phase {}

    /// Waiting for the responses to handshakes with this nonce or a later one.
    private record Surveying(long nonce, long deadlineNanos) implements Phase {}

    private record Asking(OpenTerm ask, long deadlineNanos, SequencedMap<NodeId, OpenTermResponse> answers)
            implements Phase {}

    private record Fetching(FetchTail request, LogPoint goal, AppendReceiver receiver, Decision.Go go, Moved moved)
            implements Phase {}

    /// The promotion has succeeded or was rejected.
    private record Done() implements Phase {}

    /// How much of the log and of a snapshot has arrived, and the time of the last progress.
    private static final class Moved {
        long end;
        long snapshotBytes;
        long nanos;

        Moved(long nanos) {
            this.nanos = nanos;
        }
    }

    public TermTakeover(
            Cause cause,
            ReplicationMode mode,
            Membership membership,
            MemberParts parts,
            Opener opener,
            Consumer<PromoteOutcome> outcome) {
        this.cause = cause;
        this.mode = mode;
        this.membership = membership;
        this.parts = parts;
        this.opener = opener;
        this.context = opener;
        this.outcome = outcome;
        this.phase = new Surveying(0, 0);
        this.ownLog = CommittedLog.of(parts.local().log(), parts.local().safeEnd());
    }

    public Cause cause() {
        return cause;
    }

    public void begin() throws IOException {
        survey();
    }

    private void survey() throws IOException {
        answered.clear();
        long nonce = 0;
        boolean isFirst = true;
        for (var member : membership.others()) {
            long sentNonce = context.sendHello(member);
            if (isFirst) nonce = sentNonce;
            isFirst = false;
        }
        enter(new Surveying(nonce, deadline()));
        evaluateSurvey();
    }

    /// Called after this member has learned of a higher term and saved it. Returns true if the promotion continues
    /// with an even higher term.
    public boolean onHigherTerm(long known) throws IOException {
        if (cause == Cause.RESTART) return false;
        if (!(phase instanceof Surveying)) requestPromises(known);
        return !(phase instanceof Done);
    }

    @Override
    public String name() {
        return "opening";
    }

    @Override
    public Leadership leadership() {
        return new Leadership.Following(parts.store().remembered().term(), Optional.empty());
    }

    @Override
    public void hello(NodeId from, Hello hello) throws IOException {
        if (hasDonorChanged(from, hello)) {
            giveUp("the log of " + from + " has changed during the promotion: promote again");
            return;
        }
        if (!(phase instanceof Surveying(long nonce, long _))) return;
        if (!hello.isResponse() || hello.link() < nonce) return;
        answered.put(from, hello);
        evaluateSurvey();
    }

    /// Returns true if the member that supplies the tail no longer has the log for which it was chosen, for example
    /// because its disk was replaced. Following it would truncate this log. It always sends a handshake before it
    /// replicates.
    private boolean hasDonorChanged(NodeId from, Hello hello) {
        return phase instanceof Fetching fetching
                && fetching.receiver().from().equals(from)
                && hello.term() == fetching.request().term()
                && !hello.state().last().equals(fetching.goal());
    }

    private void evaluateSurvey() throws IOException {
        if (!(phase instanceof Surveying(long _, long deadlineNanos))) return;
        long known = parts.store().remembered().term();
        boolean isLeaderHere = known > 0 && isIntactLeaderOf(known);
        var missing = new ArrayList<NodeId>();
        for (var member : membership.others()) {
            var hello = answered.get(member);
            if (hello == null || !hello.state().confirms()) missing.add(member);
            else isLeaderHere |= known > 0 && isLastLeader(hello, known);
        }
        boolean isOver = isOver(answered.sequencedKeySet(), deadlineNanos);
        switch (decide(missing, answered.keySet(), isLeaderHere, isOver)) {
            case Decision.Wait _ -> {}
            case Decision.Go _ -> requestPromises(known);
            case Decision.Reject(var why) -> reject(why);
        }
    }

    private void requestPromises(long from) throws IOException {
        rounds++;
        if (rounds > MAX_ROUNDS) {
            giveUp("other members keep reporting higher terms, most recently " + from);
            return;
        }
        long term = TermNumbers.next(highestPossibleTerm(from), membership.numberOf(membership.self()));
        // Save the term before requesting promises, so that this member also stops acknowledging older terms.
        parts.store().save(parts.store().remembered().withTerm(term));
        var ask = new OpenTerm(term, cause != Cause.RESTART, from);
        enter(new Asking(ask, deadline(), new TreeMap<>()));
        context.leadershipChanged();
        for (var member : membership.others()) context.send(member, ask);
        evaluatePromises();
    }

    /// Returns the term that this promotion must exceed. In `async`, a member that has not responded may have been
    /// promoted on its own. Only the clock can order two such promotions, so both take their terms from it.
    private long highestPossibleTerm(long known) {
        if (mode != ReplicationMode.ASYNC || missing(answered.keySet()).isEmpty()) return known;
        return Math.max(known, TermNumbers.at(parts.clock().wallMillis()));
    }

    private void onPromiseResponse(NodeId from, OpenTermResponse answer) throws IOException {
        if (!(phase instanceof Asking(var ask, long _, var answers)) || answer.term() != ask.term()) return;
        if (answer.isGranted()) {
            answers.put(from, answer);
            evaluatePromises();
        } else if (cause == Cause.RESTART) {
            // Another member has newer state than this leader had: wait for the current leader.
            opener.follow();
        } else {
            requestPromises(Math.max(answer.known(), ask.term()));
        }
    }

    private void evaluatePromises() throws IOException {
        if (!(phase instanceof Asking(var ask, long deadlineNanos, var answers))) return;
        var missing = new ArrayList<NodeId>();
        for (var member : membership.others()) {
            var answer = answers.get(member);
            if (answer == null || !answer.confirms()) missing.add(member);
        }
        boolean isOver = isOver(answers.sequencedKeySet(), deadlineNanos);
        boolean isLeaderHere = isLeaderAmong(answers, ask.from());
        switch (decide(missing, answers.keySet(), isLeaderHere, isOver)) {
            case Decision.Wait _ -> {}
            case Decision.Go go -> fetch(ask.term(), answers, go);
            case Decision.Reject(var why) -> reject(why);
        }
    }

    /// Applies the promotion rule. If this member has lost data, it counts as missing too, because the missing
    /// members may have the only other copy.
    private Decision decide(
            List<NodeId> missingOthers, Collection<NodeId> responders, boolean isLeaderHere, boolean isOver) {
        var missing = new ArrayList<>(missingOthers);
        if (!missing.isEmpty() && !parts.store().remembered().isConfirmed()) missing.add(membership.self());
        int others = membership.others().size();
        return PromotionRule.decide(
                new PromotionRule.Facts(mode, cause, others, missing, missing(responders), isLeaderHere, isOver));
    }

    /// A leader counts only if its log reaches its term. It saves the term before its log is fsynced, so a power
    /// failure can cost it records that earlier leaders acknowledged.
    private boolean isIntactLeaderOf(long term) {
        if (parts.local().log().lastPoint().term() != term) return false;
        var remembered = parts.store().remembered();
        return mode == ReplicationMode.SYNC && remembered.opened() == term && remembered.isConfirmed();
    }

    /// In `async` a missing member may have been promoted on its own while the known leader was down, so that
    /// leader counts only if it still leads.
    private boolean isLastLeader(Hello hello, long term) {
        return hello.state().opened() == term
                && hello.state().last().term() == term
                && (mode == ReplicationMode.SYNC || hello.state().leads());
    }

    private boolean isLeaderAmong(SequencedMap<NodeId, OpenTermResponse> answers, long known) {
        if (known == 0) return false;
        if (isIntactLeaderOf(known)) return true;
        for (var answer : answers.entrySet()) {
            // Nothing is fetched from a member that may have lost data, so its response proves nothing.
            if (!answer.getValue().confirms()) continue;
            var hello = answered.get(answer.getKey());
            if (hello != null && isLastLeader(hello, known)) return true;
        }
        return false;
    }

    private void fetch(long term, SequencedMap<NodeId, OpenTermResponse> answers, Decision.Go go) throws IOException {
        var log = parts.local().log();
        log.write();
        var best = log.lastPoint();
        // An earlier round may have brought the whole log, but not yet the kept messages that its state waits
        // for.
        boolean hasState = parts.local().state().isAvailable();
        Optional<NodeId> donor = Optional.empty();
        for (var entry : answers.entrySet()) {
            var answer = entry.getValue();
            int order = answer.last().compareTo(best);
            if (!answer.confirms() || order < 0 || (order == 0 && hasState)) continue;
            best = answer.last();
            donor = Optional.of(entry.getKey());
        }
        if (donor.isEmpty()) {
            if (hasState) lead(term, go);
            else abort("this node has not received its broker state yet: promote another node");
            return;
        }
        logger.info("broker={} opening={} tail={} from={} here={}", parts.shard(), term, best, donor.get(), log.end());
        var request = new FetchTail(term, context.nextLink());
        var receiver = new AppendReceiver(donor.get(), term, mode, parts, context, parts.scope());
        enter(new Fetching(request, best, receiver, go, new Moved(parts.clock().nanos())));
        context.send(donor.get(), request);
    }

    private void checkFetchProgress() throws IOException {
        if (!(phase instanceof Fetching(var request, var goal, var receiver, var go, var moved))) return;
        var log = parts.local().log();
        if (receiver.isAligned()
                && parts.local().state().isAvailable()
                && log.writtenEnd() == goal.position()
                && log.lastPoint().equals(goal)) {
            lead(request.term(), go);
            return;
        }
        long now = parts.clock().nanos();
        if (log.end() != moved.end
                || receiver.snapshotBytes() != moved.snapshotBytes
                || log.isResetting()
                || parts.local().state().isLoading()
                || parts.local().truncation().isBusy()) {
            moved.end = log.end();
            moved.snapshotBytes = receiver.snapshotBytes();
            moved.nanos = now;
        }
        boolean isStuck = now - moved.nanos >= parts.config().pace().promotion().toNanos();
        if (isStuck)
            giveUp("no progress in fetching the log tail that only " + receiver.from() + " has: promote again");
    }

    private void lead(long term, Decision.Go go) throws IOException {
        assert !(phase instanceof Done) : "the promotion to term " + term + " has already reported its outcome";
        assert term == parts.store().remembered().term()
                : "takes over term " + term + " with " + parts.store().remembered();
        enter(new Done());
        if (go.isLossAccepted()) {
            parts.meter().add(ReplicationMetric.DATA_LOSS_ACCEPTED, 1);
            logger.warn(
                    "broker={} term={} data loss accepted end={} safeEnd={}",
                    parts.shard(),
                    term,
                    parts.local().log().end(),
                    parts.local().safeEnd());
        }
        var discarded = mode == ReplicationMode.ASYNC ? firstDiscarded() : OptionalLong.empty();
        boolean mayLose =
                go.mayLose() || discarded.isPresent() || (mode == ReplicationMode.ASYNC && !isLastWriterHere());
        if (mayLose)
            parts.store()
                    .forks()
                    .add(new Fork(
                            Fork.Cause.PROMOTION,
                            term,
                            discarded.orElse(parts.local().log().end())));
        opener.lead(term, go.isLossAccepted());
        long lost = mayLose ? -1 : 0;
        outcome.accept(new PromoteOutcome.Promoted(term, lost, lost));
    }

    /// Returns the lowest position at which a participant has committed a record that the new leader's log lacks.
    private OptionalLong firstDiscarded() {
        var others = answered.values().stream().map(hello -> CommittedLog.of(hello.state()));
        return Stream.concat(Stream.of(ownLog), others)
                .flatMapToLong(log -> log.firstMissingIn(parts.local().log()).stream())
                .min();
    }

    /// Returns true if the leader that wrote the log's last record takes part in this promotion: it is this member,
    /// or it has responded and has not lost its disk.
    private boolean isLastWriterHere() {
        long last = parts.local().log().lastPoint().term();
        return parts.store().remembered().opened() >= last
                || answered.values().stream().anyMatch(hello -> hello.state().opened() >= last);
    }

    private void reject(String why) throws IOException {
        parts.meter().add(ReplicationMetric.PROMOTIONS_REFUSED, 1);
        giveUp(why);
    }

    /// Abandons the promotion and reports the reason to the operator. If a leader's restart triggered the
    /// promotion, retries it instead.
    private void giveUp(String why) throws IOException {
        if (cause == Cause.RESTART) {
            rounds = 0;
            survey();
            return;
        }
        abort(why);
    }

    private void abort(String why) throws IOException {
        end(why);
        opener.follow();
    }

    @Override
    public void received(NodeId from, MemberMessage message) throws IOException {
        if (message instanceof OpenTermResponse answer) {
            onPromiseResponse(from, answer);
            return;
        }
        if (!(phase instanceof Fetching(var _, var _, var receiver, var _, var _))
                || !receiver.from().equals(from)) {
            parts.meter().add(ReplicationMetric.STALE_LINK, 1);
            return;
        }
        switch (message) {
            case Append append -> receiver.append(append);
            case Align align -> receiver.align(align);
            case InstallSnapshot snapshot -> receiver.snapshot(snapshot);
            case Hello _,
                    MemberMessage.Election _,
                    MemberMessage.ToLeader _,
                    MemberMessage.Takeover _,
                    MemberMessage.DeleteReplica _,
                    MemberMessage.Upkeep _ -> {}
        }
        checkFetchProgress();
    }

    @Override
    public void tick(long nowNanos) throws IOException {
        switch (phase) {
            case Surveying _ -> {
                // Also query members that reported lost data, which may be repaired by now.
                for (var member : membership.others()) {
                    var hello = answered.get(member);
                    if (hello == null || !hello.state().confirms()) context.sendHello(member);
                }
                evaluateSurvey();
            }
            case Asking asking -> {
                for (var member : membership.others()) {
                    var answer = asking.answers().get(member);
                    if (answer == null || !answer.confirms()) context.send(member, asking.ask());
                }
                evaluatePromises();
            }
            case Fetching fetching -> {
                if (!fetching.receiver().isAligned())
                    context.send(fetching.receiver().from(), fetching.request());
                checkFetchProgress();
            }
            case Done _ -> {}
        }
    }

    @Override
    public void written() throws IOException {
        if (phase instanceof Fetching fetching) fetching.receiver().written();
        checkFetchProgress();
    }

    @Override
    public void progressed() {
        if (phase instanceof Fetching fetching) fetching.receiver().progressed();
    }

    @Override
    public void keptChunkReceived() {
        if (phase instanceof Fetching fetching && !parts.local().state().isAvailable())
            fetching.moved().nanos = parts.clock().nanos();
    }

    @Override
    public void connected(NodeId member) throws IOException {
        tick(parts.clock().nanos());
    }

    @Override
    public void healthChanged(NodeId member) throws IOException {
        evaluateSurvey();
        evaluatePromises();
    }

    @Override
    public void end(String why) {
        if (phase instanceof Done) return;
        enter(new Done());
        outcome.accept(new PromoteOutcome.Rejected(why));
    }

    private void enter(Phase next) {
        if (phase instanceof Fetching fetching) fetching.receiver().close();
        phase = next;
    }

    private long deadline() {
        return parts.clock().nanos() + parts.config().pace().promotion().toNanos();
    }

    private List<NodeId> missing(Collection<NodeId> responders) {
        return membership.others().stream()
                .filter(member -> !responders.contains(member))
                .toList();
    }

    private boolean isOver(Collection<NodeId> responders, long deadlineNanos) {
        boolean isWaiting = missing(responders).stream().anyMatch(context::isReachable);
        return !isWaiting || parts.clock().nanos() >= deadlineNanos;
    }
}
