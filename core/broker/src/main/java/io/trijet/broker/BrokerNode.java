// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.broker.admission.AdmissionControl;
import io.trijet.broker.admission.AdmissionRejection;
import io.trijet.broker.admission.FirstReadiness;
import io.trijet.broker.admission.HealthChecks;
import io.trijet.broker.log.BackupPiece;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePlace;
import io.trijet.broker.log.UnservedMessages;
import io.trijet.broker.node.ClusterState;
import io.trijet.broker.node.NodeDirectory;
import io.trijet.broker.node.NodeParts;
import io.trijet.broker.node.NodeReplicas;
import io.trijet.broker.node.ReplicaHandle;
import io.trijet.broker.node.ReplicaProbe;
import io.trijet.broker.node.ReplicationOpener;
import io.trijet.broker.node.ShardOpener;
import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.controller.member.DiskReports;
import io.trijet.controller.member.KnownNodes;
import io.trijet.controller.member.NodeListRejection;
import io.trijet.controller.member.NodeListRule;
import io.trijet.controller.upgrade.UpgradeOutcome;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.access.MissingUsers;
import io.trijet.dispatch.forward.Forwarder;
import io.trijet.dispatch.overload.SendShedder;
import io.trijet.dispatch.quota.QuotaViolations;
import io.trijet.dispatch.route.ClientDeparture;
import io.trijet.dispatch.route.OperatorRequests;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.environment.QueryCaller;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.protocol.Frame;
import io.trijet.replication.Membership;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.ReplicationView.VotersView;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.clock.ClockDisagreement;
import io.trijet.replication.clock.NodeClock;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.link.RelayingNetwork;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.ShardStatus;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/// A broker node: assembles its shards from a configuration and an environment, and receives all requests.
///
/// Used by both the server and the simulator. Any thread may call any method; the work runs on the shards' lanes.
public final class BrokerNode implements AutoCloseable {
    private final NodeConfig config;
    private final NodeParts parts;
    private final NodeReplicas replicas;
    private final ShardOpener newShards;
    private final RequestRouter router;
    private final SendShedder shedder;
    private final Forwarder forwarder;
    private final RelayingNetwork network;
    private final FailureDetector detector;
    private final AdmissionControl admission;
    private final HealthChecks health;
    private final ClusterState cluster;
    private final KnownNodes nodes;
    private final ShardLeaders leads;
    private final NodeClock clock;
    private final OperatorRequests requests;
    private final NodeShutdown shutdown;
    private final long startedWallMillis;

    /// Creates a node, opening and recovering its logs. Blocks on disk I/O, and throws if a log cannot be recovered
    /// safely.
    public BrokerNode(NodeConfig config, Environment environment) throws IOException {
        this(config, environment, ReplicationFactory::open);
    }

    /// Creates a node that opens each shard's replication with `opener`.
    BrokerNode(NodeConfig configured, Environment outside, ReplicationOpener opener) throws IOException {
        var initialMembers = InitialMembers.read(outside.disk());
        StoredNodes.applyTo(configured, outside.disk(), initialMembers.keySet());
        var present = DataDirectory.identity(outside.disk())
                .map(DataDirectory.Identity::shards)
                .orElse(List.of());
        // A new shard that no client knows yet must not prevent startup, so it is opened later.
        config = configured.withAddedShards(
                shard -> shard.stage() != AddedShard.Stage.COMING || present.contains(shard.name()));
        var directory = new NodeDirectory(config, outside);
        var found = directory.claim();
        network = new RelayingNetwork(config.self(), config.settings().detector(), outside);
        clock = new NodeClock(
                outside.withNetwork(network), () -> config.members().size());
        var environment = clock.environment();
        startedWallMillis = clock.wallMillis();
        var membership = Membership.numbered(
                config.clusterId(),
                config.self(),
                InitialMembers.directoryId(found.directoryId()),
                config.nodes().numbered(),
                initialMembers);
        detector = new FailureDetector(membership, config.settings().detector(), environment);
        var node = NodeParts.of(config, clock, detector, network.links());
        parts = node;
        nodes = node.cluster().nodes();
        nodes.begin(initialMembers.keySet());
        admission = new AdmissionControl(config, detector, environment, this::voting);
        replicas = new NodeReplicas(node, directory, membership, opener);
        newShards = new ShardOpener(node, replicas);
        shutdown = new NodeShutdown(node, replicas, detector);
        router = node.requests().router();
        shedder = new SendShedder(parts.config(), parts.environment());
        forwarder = node.requests().forwarder();
        cluster = node.cluster();
        leads = node.routes().leads();
        health = new HealthChecks(
                config,
                this::view,
                leads,
                node.routes().leaders(),
                node.requests().moves(),
                shutdown.departure(),
                detector,
                node.site(),
                new FirstReadiness(config, network.links(), detector, environment.clock()));
        var first = environment.lanes().apply(config.shards().getFirst());
        requests = new OperatorRequests(config, router, forwarder, node.routes().addresses(), first);
        admission.onChange(why -> {
            if (why.isPresent()) first.post(node.cluster().catalog()::markStale);
            first.post(node.routes().foreign()::awaitReregistration);
        });
    }

    /// Returns the distinct voting configurations of the shards that have a replica on this node.
    private List<VotersView> voting() {
        var kept = replicas.all().stream()
                .filter(shard -> config.nodes().hasReplica(shard.number(), config.self()))
                .flatMap(shard -> shard.status().stream())
                .map(status -> status.shard().replication())
                .toList();
        boolean areAsFormed = config.nodes().list().isAsFormed()
                && kept.stream().allMatch(shard -> shard.recovery().isRestored());
        if (areAsFormed) return List.of(new VotersView(nodes.formedWith(), Set.of()));
        return kept.stream().map(ReplicationView::voters).distinct().toList();
    }

    /// Formats an empty data directory and returns its directory id. Before the node can take part in its cluster,
    /// the directory ids of all initial members must be stored with `InitialMembers.write`.
    public static String format(NodeConfig config, Environment environment) throws IOException {
        return format(config, environment, () -> {});
    }

    /// Formats an empty data directory, fills it with `contents`, and returns its directory id.
    public static String format(NodeConfig config, Environment environment, NodeDirectory.Contents contents)
            throws IOException {
        return new NodeDirectory(config, environment).format(contents);
    }

    /// Starts replication and request handling.
    public void start() {
        admission.start();
        clock.start();
        network.start(detector, cluster.level());
        detector.start();
        if (config.electsLeaders()) parts.site().start();
        forwarder.start(cluster.level());
        replicas.start();
    }

    /// Returns the opener of shards that are added to the cluster while this node runs.
    public ShardOpener newShards() {
        return newShards;
    }

    /// Handles one request; the frame's bytes need to stay valid only during the call. If called on the target
    /// shard's lane (single-threaded executor), handles the request synchronously. Otherwise submits a copy to that
    /// lane, or rejects the request as busy if the lane's queue is full.
    public void handle(Frame frame, Connection connection) {
        handle(frame, connection, 0);
    }

    /// Handles a request that arrived at the client address of the shard with the given number.
    public void handle(Frame frame, Connection connection, int shard) {
        if (!shedder.sheds(frame, connection)) router.handle(frame, connection, shard);
    }

    /// Returns the node's shared components, for protocol services that run on the core's lanes.
    public NodeParts parts() {
        return parts;
    }

    /// Returns what moves version 5 clients away before a shutdown.
    public ClientDeparture departure() {
        return shutdown.departure();
    }

    /// Transfers all leaderships to other nodes before a shutdown; see `NodeShutdown.stepDown`.
    public void stepDown(Duration atMost, Consumer<Boolean> whenSteppedDown) {
        shutdown.stepDown(atMost, whenSteppedDown);
    }

    /// Finishes the requests in flight and rejects new ones, before a shutdown; see `NodeShutdown.drain`.
    public void drain(Runnable whenDrained) {
        shutdown.drain(whenDrained);
    }

    /// Returns whether the node must keep serving briefly after it has drained. Even without clients, other nodes
    /// may just have forwarded one-way sends, which they pass to the next leader only if this node returns them.
    public boolean needsStopNotice(boolean hasClients) {
        return hasClients || config().electsLeaders();
    }

    /// Registers a listener that runs on a lane when the node stops or resumes accepting clients. It receives the
    /// reason when client connections must be closed and new ones refused (immediately if that is already the
    /// case), and empty when clients are accepted again.
    public void onAdmission(Consumer<Optional<AdmissionRejection>> listener) {
        admission.onChange(listener);
    }

    /// Returns the node's answers to the health checks of load balancers.
    public HealthChecks health() {
        return health;
    }

    /// Makes this node the shard's leader, as `Replication.promote` does. The outcome is delivered on the shard's
    /// lane.
    public void promote(String shardName, boolean acceptDataLoss, Consumer<PromoteOutcome> outcome) {
        replicas.named(shardName).promote(acceptDataLoss, outcome);
    }

    /// Performs a forced recovery of the shard, as `ReplicaHandle.recover` does. The outcome is delivered on the
    /// shard's lane.
    public void recover(String shardName, RecoveryRequest request, ObjLongConsumer<RecoveryOutcome> outcome) {
        replicas.named(shardName).recover(request, outcome);
    }

    /// Transfers the shard's leadership to another member, as `Replication.transfer` does, whichever member is the
    /// leader. The outcome is delivered on the shard's lane.
    public void transfer(String shardName, NodeId to, Consumer<TransferOutcome> outcome) {
        replicas.named(shardName).transfer(to, outcome);
    }

    /// Finishes an upgrade by raising the cluster to the newest feature level, if all members support it. The
    /// outcome is delivered on the first shard's lane.
    public void finishUpgrade(Consumer<UpgradeOutcome> outcome) {
        replicas.first().finishUpgrade(outcome);
    }

    /// Proposes a new list of cluster nodes, which also determines each shard's voters (mode `raft`). Success means
    /// that the list is committed. The shards change their voters afterwards, and `view` shows their progress.
    public void proposeNodes(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
        var needed = stillNeeded(next);
        if (needed.isPresent()) {
            whenKnown.accept(new CallOutcome.Rejected<>(
                    CallOutcome.Reason.OTHER, needed.get().message()));
            return;
        }
        // A node that requests its own removal is disconnected before the response arrives.
        replicas.first()
                .proposeNodes(
                        next, outcome -> whenKnown.accept(nodes.hasLeftBy(next) ? CallOutcome.applied() : outcome));
    }

    /// Reports why `proposeNodes` would reject the list, on the first shard's lane; empty if it would not. Changes
    /// nothing.
    public void validateNodes(NodeList next, QueryCaller<Optional<NodeListRejection>> rejection) {
        var needed = stillNeeded(next);
        replicas.first().validateNodes(next, rejection.through(why -> needed.or(() -> why)));
    }

    private Optional<NodeListRejection> stillNeeded(NodeList next) {
        var shards = view().shards().stream().map(NodeView.ShardView::replication);
        return NodeListRule.stillNeeded(nodeList(), next, shards.toList());
    }

    /// Returns the node's effective configuration, which includes the shards added to the cluster later.
    public NodeConfig config() {
        return config;
    }

    /// Returns the nodes' latest disk reports.
    public DiskReports disks() {
        return cluster.disks();
    }

    public ClusterRetention retention() {
        return cluster.retention();
    }

    /// Returns the most recently received node list.
    public NodeList nodeList() {
        return config.nodes().list();
    }

    /// Returns all nodes of the cluster.
    public Set<NodeId> members() {
        return detector.all().keySet();
    }

    public AccessControl access() {
        return cluster.access();
    }

    /// Returns the totals of quota violations since this node started.
    public List<QuotaViolations.Total> quotaViolations() {
        return parts.requests().quotas().violations().all();
    }

    /// Returns the cluster's committed topics and groups, as known to this node.
    public Catalog catalog() {
        return cluster.catalog().published();
    }

    /// Returns the node's last published status, which is at most half a second old.
    public NodeView view() {
        return ShardStatus.join(
                config,
                startedWallMillis,
                admission
                        .rejection()
                        .map(AdmissionRejection::message)
                        .or(() -> access().tooEarly().map(MissingUsers::message)),
                shutdown.isDrained(),
                replicas.all().stream()
                        .filter(shard -> !config.added().isComing(shard.number()))
                        .map(ReplicaHandle::status)
                        .flatMap(Optional::stream)
                        .toList());
    }

    /// Returns the last published status of one shard, or empty if the node's view does not include it yet.
    public Optional<NodeView.ShardView> view(String shardName) {
        return visible(shardName).flatMap(ReplicaHandle::status).map(ShardStatus::shard);
    }

    /// Returns a probe that reads the shard's live state, or empty if the shard is not available on this node yet.
    /// Use the probe only on the shard's lane (single-threaded executor).
    public Optional<ReplicaProbe> probe(String shardName) {
        return visible(shardName).flatMap(ReplicaHandle::probe);
    }

    private Optional<ReplicaHandle> visible(String shardName) {
        int number = config.shardNumber(shardName);
        var all = replicas.all();
        if (number < 0 || number >= all.size() || config.added().isComing(number)) return Optional.empty();
        return Optional.of(all.get(number));
    }

    /// Returns the shards for which this node has known no leader for longer than `timeout`.
    public Set<String> leaderless(Duration timeout) {
        return leads.leaderless(config, clock.nanos() - timeout.toNanos());
    }

    /// Returns this node's problems that do not prevent it from serving, each with a remedy. Thread-safe.
    public List<String> warnings() {
        var troubles = Stream.of(
                        clock.trouble(),
                        nodes.trouble(),
                        newShards.warning(),
                        cluster.memory().warning())
                .flatMap(Optional::stream);
        return Stream.of(
                        troubles.toList(),
                        cluster.retention().warnings(),
                        parts.site().warnings(),
                        replicas.warnings())
                .flatMap(List::stream)
                .toList();
    }

    /// Records an operator's confirmation that this node's wall clock is correct. The callback runs on a lane with
    /// the reason for a rejection, or with empty on success.
    public void confirmClock(Consumer<Optional<ClockDisagreement>> rejection) {
        clock.confirm(rejection);
    }

    /// Refreshes the status of every shard, and passes the resulting view to the callback on the lane of the shard
    /// that finishes last.
    public void refreshView(Consumer<NodeView> whenSeen) {
        replicas.forAll(ReplicaHandle::refreshStatus, () -> whenSeen.accept(view()));
    }

    /// Computes a checksum of the committed bytes in the log range `[from, to)`, for comparing replicas. The range
    /// is read in small steps that yield the lane, for as long as the caller waits. A shard processes one range at
    /// a time.
    public void checksum(String shardName, long from, long to, ChecksumCaller caller) {
        replicas.named(shardName).checksum(from, to, caller);
    }

    /// Reads about 1 MiB of the messages above the high watermark of a leaderless replica, starting at log position
    /// `from`. Consumers cannot see these messages.
    public void unserved(String shardName, long from, QueryCaller<UnservedMessages> whenRead) {
        replicas.named(shardName).unserved(from, whenRead);
    }

    /// Returns the nodes that store the shard's messages, or an empty set if this node is one of them.
    public Set<NodeId> keptElsewhere(String shardName) {
        int number = config.shardNumber(shardName);
        if (number < 0 || config.nodes().hasReplica(number, config.self())) return Set.of();
        return config.nodes().list().votersOf(number);
    }

    /// Returns true if this node can answer queries about the shard's queues and groups itself. It cannot without a
    /// replica, or with a new one that is still being built.
    public boolean canQueryLocally(String shardName) {
        int number = config.shardNumber(shardName);
        return keptElsewhere(shardName).isEmpty()
                && replicas.all().stream().noneMatch(shard -> shard.number() == number && shard.isRebuilding());
    }

    /// Reads a page of a queue's messages from the local replica.
    public void queuePage(String shardName, QueuePage.Range wanted, QueryCaller<QueuePage> whenRead) {
        replicas.named(shardName).queuePage(wanted, whenRead);
    }

    /// Looks up the log positions of the given queue offsets; see `QueuePlace.positions`.
    public void positions(String shardName, List<QueuePlace> places, QueryCaller<List<Long>> whenFound) {
        replicas.named(shardName).positions(places, whenFound);
    }

    /// Returns the client through which this node sends operators' requests to the cluster.
    public OperatorRequests requests() {
        return requests;
    }

    /// Reads about 1 MiB of the shard's committed log, starting at the record boundary `from`.
    public void backupPiece(String shardName, long from, QueryCaller<BackupPiece> whenRead) {
        replicas.named(shardName).backupPiece(from, whenRead);
    }

    /// Reads the next chunk, about 1 MiB, of the shard's kept messages (those retained beyond the commit log).
    public void kept(String shardName, KeptFetchRequest request, QueryCaller<KeptFetchResponse> whenRead) {
        replicas.named(shardName).kept(request, whenRead);
    }

    /// Reads the shard's latest checkpoint, if it has one. Each replica takes its own checkpoints, at different
    /// positions.
    public void checkpoint(String shardName, QueryCaller<Optional<Checkpoints.Checkpoint>> whenRead) {
        replicas.named(shardName).checkpoint(whenRead);
    }

    @Override
    public void close() {
        replicas.close();
        clock.close();
    }
}
