// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.broker.BrokerNode;
import io.trijet.broker.admission.HealthChecks;
import io.trijet.broker.admission.HealthChecks.Verdict;
import io.trijet.broker.backup.ConfirmedEnd;
import io.trijet.broker.log.BackupPiece;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePlace;
import io.trijet.broker.log.UnservedMessages;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.retention.DeletionForecasts;
import io.trijet.cluster.retention.RetentionAgreement;
import io.trijet.controller.member.NodeListRejection;
import io.trijet.controller.upgrade.UpgradeOutcome;
import io.trijet.dispatch.access.Denial;
import io.trijet.entrance.login.Person;
import io.trijet.entrance.metrics.MessageLocator;
import io.trijet.environment.NodeId;
import io.trijet.environment.QueryCaller;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.clock.ClockDisagreement;
import io.trijet.runtime.BlockedLoopDetector;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Sends queries to the node and waits for the results, each with a deadline. Only virtual threads may wait.
public final class NodeQueries implements MessageLocator {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

    /// The stall that fails a pod's probe. It is one probe period longer than for `/health/ready`, so that two
    /// failures take as long as Kubernetes' default of three would there.
    private static final Duration POD_STALL = Duration.ofMillis(2_500);

    private final Supplier<Optional<BrokerNode>> node;
    private final Supplier<Optional<String>> portTrouble;
    private final Supplier<Optional<String>> preparing;
    private final BlockedLoopDetector loops;
    private final HeldResponses held =
            new HeldResponses(() -> requiredNode().parts().environment().memory());
    private final Supplier<List<String>> warnings;

    /// Creates the queries for a node. `node` is empty until the node accepts clients. The other suppliers feed the
    /// health checks: why a client port is unexpectedly closed, why the node is not ready yet, and the process's
    /// warnings.
    public NodeQueries(
            Supplier<Optional<BrokerNode>> node,
            Supplier<Optional<String>> portTrouble,
            Supplier<Optional<String>> preparing,
            BlockedLoopDetector loops,
            Supplier<List<String>> warnings) {
        this.node = node;
        this.portTrouble = portTrouble;
        this.preparing = preparing;
        this.loops = loops;
        this.warnings = warnings;
    }

    /// Returns whether all event loops are running. A loop that is blocked on a disk also counts as alive, because
    /// the process cannot be killed until the disk responds.
    public boolean isAlive() {
        return loops.isInKernel() || loops.areAllRunning(SHORT_TIMEOUT);
    }

    /// Answers as `isAlive` does, but from the loops' last periodic probes, without waiting.
    boolean wasAliveRecently() {
        return loops.silentNanos() <= SHORT_TIMEOUT.toNanos() || loops.isInKernel();
    }

    /// Returns a current snapshot of the node's state, or the previous one if the event loop is too busy. Returns
    /// empty during startup.
    Optional<NodeView> view() {
        return node.get().map(known -> ask(SHORT_TIMEOUT, known::refreshView).orElseGet(known::view));
    }

    /// Returns whether the node is ready, as `/health/ready` reports it.
    public boolean isReady() {
        return unready().isEmpty();
    }

    /// Returns the node's health. Does not wait for an event loop, so it works even if one hangs.
    Health health() {
        return health(unready());
    }

    /// Returns the health that `/health/ready;exclude=leaderless` reports.
    Health healthExcludingLeaderless() {
        var verdict = podVerdict();
        return health(verdict.isUp() ? List.of() : List.of(verdict.reason()));
    }

    private Health health(List<String> reasons) {
        var known = node.get();
        var ofNode = known.map(BrokerNode::warnings).orElse(List.of());
        return Health.of(
                reasons,
                known.map(BrokerNode::view),
                Stream.concat(warnings.get().stream(), ofNode.stream()).toList());
    }

    /// Answers `/health/ready;exclude=leaderless`, the readiness probe of a pod.
    Verdict podVerdict() {
        var verdict = verdict(
                loops.stallReason().filter(_ -> loops.silentNanos() > POD_STALL.toNanos()), HealthChecks::service);
        return verdict.isUp() ? preparing.get().map(Verdict::down).orElse(verdict) : verdict;
    }

    /// Answers `/health/clients`. `parameter` returns the values of a query parameter.
    Verdict clientsVerdict(Function<String, List<String>> parameter) {
        if (parameter.apply("avoided").contains("ok")) return verdict(loops.hangReason(), HealthChecks::admission);
        boolean forSends = parameter.apply("sends").contains("true");
        return verdict(loops.hangReason(), forSends ? HealthChecks::sends : HealthChecks::clients);
    }

    /// Answers `/health/leader/NAME`.
    Verdict leaderVerdict(String shard) {
        return verdict(loops.hangReason(), checks -> checks.leader(shard));
    }

    /// Returns the core's verdict, unless the process is hung, is starting or has a closed port. Does not wait.
    private Verdict verdict(Optional<String> hangReason, Function<HealthChecks, Verdict> check) {
        if (hangReason.isPresent()) return Verdict.down(hangReason.get());
        var known = node.get();
        var trouble = portTrouble.get();
        var ofCore = known.filter(_ -> trouble.isEmpty()).map(broker -> check.apply(broker.health()));
        // `Readiness` has the more detailed reasons.
        return ofCore.filter(verdict -> verdict.status() != HealthChecks.Status.DOWN)
                .or(() -> Readiness.rejection(known.map(BrokerNode::view), trouble))
                .or(() -> ofCore)
                .orElseThrow();
    }

    private List<String> unready() {
        var blocked = loops.stallReason();
        if (blocked.isPresent()) return List.of(blocked.get());
        var known = node.get();
        var reasons = Readiness.reasons(
                known.map(BrokerNode::view),
                known.map(one -> one.leaderless(Readiness.ELECTION)).orElse(Set.of()),
                portTrouble.get());
        if (!reasons.isEmpty()) return reasons;
        return preparing.get().or(() -> known.orElseThrow().health().readinessDelay()).stream()
                .toList();
    }

    /// Confirms that the node's clock is correct. Returns the reason if the confirmation is rejected, and otherwise
    /// empty.
    Optional<ClockDisagreement> confirmClock() {
        return required(SHORT_TIMEOUT, answer -> requiredNode().confirmClock(answer));
    }

    ReplicationReport.ZoneReport zones() {
        var site = requiredNode().parts().site();
        var ofNodes = new TreeMap<String, String>();
        for (var member : members())
            if (!site.zoneOf(member).isEmpty()) ofNodes.put(member.name(), site.zoneOf(member));
        return new ReplicationReport.ZoneReport(
                ofNodes, requiredNode().config().settings().site().needsTwoZones() ? 2 : 1, site.isRelaxed());
    }

    /// Relaxes or enforces two-zone acknowledgement.
    CallOutcome<Applied> relaxZones(boolean isRelaxed) {
        if (isRelaxed && !requiredNode().config().settings().site().needsTwoZones())
            return new CallOutcome.Rejected<>(
                    CallOutcome.Reason.INVALID, "this node has ack-zones = 1: there is nothing to relax");
        Optional<IOException> failure =
                required(LONG_TIMEOUT, answer -> requiredNode().parts().site().relax(isRelaxed, answer));
        if (failure.isEmpty()) return CallOutcome.applied();
        return new CallOutcome.Rejected<>(
                CallOutcome.Reason.OTHER,
                "cannot write to the data directory: " + failure.get().getMessage());
    }

    NodeView requiredView() {
        return view().orElseThrow(Problem::notReady);
    }

    PromoteOutcome promote(String shard, boolean acceptDataLoss) {
        return required(LONG_TIMEOUT, answer -> requiredNode().promote(shard, acceptDataLoss, answer));
    }

    /// Queries the given shards in parallel, and returns the results in the order of `shards`.
    <T> List<T> ofEach(List<String> shards, BiConsumer<String, Consumer<T>> query) {
        var answers = new ConcurrentHashMap<String, T>();
        NodeQueries.<Boolean>required(
                LONG_TIMEOUT,
                whenDone -> shards.forEach(shard -> query.accept(shard, answer -> {
                    answers.put(shard, answer);
                    if (answers.size() == shards.size()) whenDone.accept(true);
                })));
        return shards.stream().map(answers::get).toList();
    }

    TransferOutcome transfer(String shard, NodeId to) {
        return required(LONG_TIMEOUT, answer -> requiredNode().transfer(shard, to, answer));
    }

    /// Returns how many of a shard's messages the proposed retention settings would delete, or empty if counting
    /// timed out.
    Optional<Long> deletedBy(DeletionForecasts.Forecast forecast, RetentionAgreement after) {
        return NodeQueries.<Long>ask(LONG_TIMEOUT, answer -> forecast.count(after, answer));
    }

    UpgradeOutcome finishUpgrade() {
        return required(LONG_TIMEOUT, answer -> requiredNode().finishUpgrade(answer));
    }

    CallOutcome<Applied> proposeNodes(NodeList next) {
        return required(LONG_TIMEOUT, answer -> requiredNode().proposeNodes(next, answer));
    }

    /// Validates a membership change without applying it. Returns the reason why it would be rejected, or empty if
    /// it would be accepted.
    Optional<NodeListRejection> validateNodes(NodeList next) {
        return required(LONG_TIMEOUT, answer -> requiredNode().validateNodes(next, answer));
    }

    /// Returns all nodes of the cluster.
    Set<NodeId> members() {
        return requiredNode().members();
    }

    /// Drains the node. With a nonzero `linger` time, first transfers leadership and waits up to that long for
    /// clients to move away. Returns false without draining if no other node took over in time.
    boolean drain(Duration linger) {
        boolean mayLeave = linger.isZero()
                || NodeQueries.<Boolean>required(
                        LONG_TIMEOUT.plus(linger), answer -> requiredNode().stepDown(linger, answer));
        if (mayLeave) required(LONG_TIMEOUT, answer -> requiredNode().drain(() -> answer.accept(true)));
        return mayLeave;
    }

    /// Computes the checksum of a log range and passes the result to `caller`, without a timeout.
    void checksum(String shard, long from, long to, ChecksumCaller caller) {
        requiredNode().checksum(shard, from, to, caller);
    }

    UnservedMessages unserved(String shard, long from) {
        return required(LONG_TIMEOUT, answer -> requiredNode().unserved(shard, from, answer));
    }

    ConfirmedEnd confirmedEnd(String shard) {
        return required(LONG_TIMEOUT, answer -> ConfirmedEnd.request(requiredNode(), shard, answer));
    }

    BackupPiece backupPiece(String shard, long from) {
        return required(LONG_TIMEOUT, answer -> requiredNode().backupPiece(shard, from, answer));
    }

    KeptFetchResponse kept(String shard, KeptFetchRequest ask) {
        return required(LONG_TIMEOUT, answer -> requiredNode().kept(shard, ask, answer));
    }

    Optional<Checkpoints.Checkpoint> checkpoint(String shard) {
        return required(LONG_TIMEOUT, answer -> requiredNode().checkpoint(shard, answer));
    }

    /// Rejects queries about a shard of which this node has no replica.
    void requireLocalReplica(String shard) {
        var others = requiredNode().keptElsewhere(shard);
        if (others.isEmpty()) return;
        throw new Problem(
                409,
                "Kept elsewhere",
                "this node has no replica of " + shard,
                "use one of these nodes: " + others.stream().map(NodeId::name).collect(Collectors.joining(", ")));
    }

    /// Returns the reason why a user is denied the needed access, or empty if it is granted. `what` and `host` are
    /// used for logging.
    Optional<Denial> rejection(Credentials given, OperatorAccess needed, String what, String host) {
        return requiredNode().access().operators().rejection(given, needed, what, host);
    }

    /// Returns the reason why a logged-in person is denied the needed access, or empty if the person's roles grant
    /// it.
    Optional<Denial> rejection(Person person, OperatorAccess needed, String what, String host) {
        return requiredNode()
                .access()
                .operators()
                .rejection(person.name(), person.roles(), needed, what, host)
                .map(why -> new Denial(why.message() + " " + person.explanation()));
    }

    /// Returns the names of the cluster's roles.
    Collection<String> roles() {
        return requiredNode().catalog().access().allRoles();
    }

    /// Returns the node, or empty until it accepts clients.
    Optional<BrokerNode> served() {
        return node.get();
    }

    HeldResponses held() {
        return held;
    }

    BrokerNode requiredNode() {
        return node.get().orElseThrow(Problem::notReady);
    }

    @Override
    public List<Long> positions(String shard, List<QueuePlace> places) {
        return NodeQueries.<List<Long>>ask(
                        SHORT_TIMEOUT, answer -> requiredNode().positions(shard, places, answer::accept))
                .orElse(List.of());
    }

    @Override
    public Optional<Long> storedMillis(String shard, QueuePlace place) {
        var wanted = new QueuePage.Range(place.queue(), new QueuePage.Start.Offset(place.queueOffset()), false, 1);
        return NodeQueries.<QueuePage>ask(
                        SHORT_TIMEOUT, answer -> requiredNode().queuePage(shard, wanted, answer::accept))
                .flatMap(page -> page.messages().stream().findFirst())
                .map(message -> MessageCodec.storeTimestamp(message, 0));
    }

    private static <T> T required(Duration timeout, Consumer<QueryCaller<T>> query) {
        return ask(timeout, query)
                .orElseThrow(() -> new Problem(
                        504, "No answer in time", "the node did not respond within " + timeout, "see its log"));
    }

    private static <T> Optional<T> ask(Duration timeout, Consumer<QueryCaller<T>> query) {
        var answer = new PendingQuery<T>();
        query.accept(answer);
        return answer.await(timeout);
    }
}
