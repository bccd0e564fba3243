// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.broker.BrokerNode;
import io.trijet.broker.backup.ConfirmedEnd;
import io.trijet.broker.log.BackupPiece;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePlace;
import io.trijet.broker.log.UnservedMessages;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.retention.DeletionForecasts;
import io.trijet.cluster.retention.RetentionAgreement;
import io.trijet.controller.upgrade.UpgradeOutcome;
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
import io.trijet.runtime.BlockedLoopDetector;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Sends queries to the node and waits for the results, each with a deadline. For virtual threads only.
public final class NodeQueries implements MessageLocator {
    private static final Duration QUICK = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Supplier<Optional<BrokerNode>> node;
    private final Supplier<Optional<String>> portTrouble;
    private final Supplier<Optional<String>> preparing;
    private final BlockedLoopDetector loops;
    private final HeldResponses held =
            new HeldResponses(() -> known().parts().environment().memory());
    private final Supplier<List<String>> warnings;

    /// `node` is empty until the log is recovered; `portTrouble` says why a port for clients is closed that should be
    /// open; `preparing` says why the node is not ready although it serves; `warnings` are the process's own.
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

    /// True if all event loops run their tasks, or one waits for a disk: killing a node that waits for one only takes
    /// effect when the disk answers.
    public boolean isAlive() {
        return loops.isInKernel() || loops.areAllRunning(QUICK);
    }

    /// The node's current view, or the previous one if the lane is too busy; empty at the start.
    Optional<NodeView> view() {
        return node.get().map(known -> ask(QUICK, known::look).orElseGet(known::view));
    }

    /// As `/health/ready` reports it.
    public boolean isReady() {
        return health().isReady();
    }

    /// Does not use a lane, because it must answer if one hangs.
    Health health() {
        var known = node.get();
        var ofNode = known.map(BrokerNode::warnings).orElse(List.of());
        return Health.of(
                unready(),
                known.map(BrokerNode::view),
                Stream.concat(warnings.get().stream(), ofNode.stream()).toList());
    }

    /// Why this node takes no request of a client now; empty if it does. A broker name without a leader is no reason:
    /// the others work.
    Optional<String> rejectsClients() {
        return loops.hang().or(() -> Readiness.rejection(node.get().map(BrokerNode::view), portTrouble.get()));
    }

    private List<String> unready() {
        var blocked = loops.trouble();
        if (blocked.isPresent()) return List.of(blocked.get());
        var known = node.get();
        var reasons = Readiness.reasons(
                known.map(BrokerNode::view),
                known.map(one -> one.leaderless(Readiness.ELECTION)).orElse(Set.of()),
                portTrouble.get());
        return reasons.isEmpty() ? preparing.get().stream().toList() : reasons;
    }

    /// Why it is not believed that the node's clock is right; empty if it is.
    Optional<String> confirmClock() {
        return required(QUICK, answer -> known().confirmClock(answer));
    }

    ReplicationReport.ZoneReport zones() {
        var site = known().parts().site();
        var ofNodes = new TreeMap<String, String>();
        for (var member : members())
            if (!site.zoneOf(member).isEmpty()) ofNodes.put(member.name(), site.zoneOf(member));
        return new ReplicationReport.ZoneReport(
                ofNodes, known().config().settings().site().needsTwoZones() ? 2 : 1, site.isRelaxed());
    }

    /// Why it was not done; empty if it was.
    Optional<String> relaxZones(boolean isRelaxed) {
        if (isRelaxed && !known().config().settings().site().needsTwoZones())
            return Optional.of("this node has ack-zones = 1: there is nothing to relax");
        return required(LONG, answer -> known().parts().site().relax(isRelaxed, answer));
    }

    NodeView requiredView() {
        return view().orElseThrow(Problem::notYet);
    }

    PromoteOutcome promote(String shard, boolean acceptDataLoss) {
        return required(LONG, answer -> known().promote(shard, acceptDataLoss, answer));
    }

    /// Asks all these shards at once. The answers are in their order.
    <T> List<T> ofEach(List<String> shards, BiConsumer<String, Consumer<T>> query) {
        var answers = new ConcurrentHashMap<String, T>();
        NodeQueries.<Boolean>required(
                LONG,
                whenDone -> shards.forEach(shard -> query.accept(shard, answer -> {
                    answers.put(shard, answer);
                    if (answers.size() == shards.size()) whenDone.accept(true);
                })));
        return shards.stream().map(answers::get).toList();
    }

    TransferOutcome transfer(String shard, NodeId to) {
        return required(LONG, answer -> known().transfer(shard, to, answer));
    }

    /// How many messages of a shard that retention would delete; empty if they were not counted in time.
    Optional<Long> deletedBy(DeletionForecasts.Forecast forecast, RetentionAgreement after) {
        return NodeQueries.<Long>ask(LONG, answer -> forecast.count(after, answer));
    }

    UpgradeOutcome finishUpgrade() {
        return required(LONG, answer -> known().finishUpgrade(answer));
    }

    CallOutcome<Applied> proposeNodes(NodeList next) {
        return required(LONG, answer -> known().proposeNodes(next, answer));
    }

    /// Why the nodes would stay as they are; empty if they would change.
    Optional<String> judgeNodes(NodeList next) {
        return required(LONG, answer -> known().judgeNodes(next, answer));
    }

    /// All nodes of the cluster.
    Set<NodeId> members() {
        return known().members();
    }

    /// `linger`: how long to wait for clients to change to other nodes first. False, and nothing changed, if
    /// no other node could take over this node's shards meanwhile.
    boolean drain(Duration linger) {
        boolean mayLeave = linger.isZero()
                || NodeQueries.<Boolean>required(LONG.plus(linger), answer -> known().stepDown(linger, answer));
        if (mayLeave) required(LONG, answer -> known().drain(() -> answer.accept(true)));
        return mayLeave;
    }

    /// `caller` gets the answer, however long that takes.
    void checksum(String shard, long from, long to, ChecksumCaller caller) {
        known().checksum(shard, from, to, caller);
    }

    UnservedMessages unserved(String shard, long from) {
        return required(LONG, answer -> known().unserved(shard, from, answer));
    }

    ConfirmedEnd confirmedEnd(String shard) {
        return required(LONG, answer -> ConfirmedEnd.ask(known(), shard, answer));
    }

    BackupPiece backupPiece(String shard, long from) {
        return required(LONG, answer -> known().backupPiece(shard, from, answer));
    }

    KeptFetchResponse kept(String shard, KeptFetchRequest ask) {
        return required(LONG, answer -> known().kept(shard, ask, answer));
    }

    Optional<Checkpoints.Checkpoint> checkpoint(String shard) {
        return required(LONG, answer -> known().checkpoint(shard, answer));
    }

    /// Rejects queries about a shard of which this node has no replica.
    void requireKept(String shard) {
        var others = known().keptElsewhere(shard);
        if (others.isEmpty()) return;
        throw new Problem(
                409,
                "Kept elsewhere",
                "this node has no replica of " + shard,
                "use one of these nodes: " + others.stream().map(NodeId::name).collect(Collectors.joining(", ")));
    }

    /// Why this user may not do this, or empty. `what` and `host` are for the log.
    Optional<String> rejection(Credentials given, OperatorAccess needed, String what, String host) {
        return known().access().rejection(given, needed, what, host);
    }

    /// The same for a person, who may do what the cluster's roles permit.
    Optional<String> rejection(Person person, OperatorAccess needed, String what, String host) {
        return known().access()
                .rejection(person.name(), person.roles(), needed, what, host)
                .map(why -> why + " " + person.explanation());
    }

    /// The names of the cluster's roles.
    Collection<String> roles() {
        return known().catalog().access().allRoles();
    }

    /// Empty until clients are accepted.
    Optional<BrokerNode> served() {
        return node.get();
    }

    HeldResponses held() {
        return held;
    }

    BrokerNode known() {
        return node.get().orElseThrow(Problem::notYet);
    }

    @Override
    public List<Long> positions(String shard, List<QueuePlace> places) {
        return NodeQueries.<List<Long>>ask(QUICK, answer -> known().positions(shard, places, answer::accept))
                .orElse(List.of());
    }

    @Override
    public Optional<Long> storedMillis(String shard, QueuePlace place) {
        var wanted = new QueuePage.Wanted(place.queue(), new QueuePage.Start.Offset(place.queueOffset()), false, 1);
        return NodeQueries.<QueuePage>ask(QUICK, answer -> known().queuePage(shard, wanted, answer::accept))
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
