// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.admission.AdmissionRejection;
import io.trijet.broker.node.ShardOpener;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.controller.member.ClusterJoining;
import io.trijet.controller.member.JoinRequests;
import io.trijet.environment.Address;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationView;
import io.trijet.session.MessagingService;
import io.trijet.storage.DataDirectory;
import io.trijet.world.DiskSnapshot;
import io.trijet.world.NodeDied;
import io.trijet.world.OlderMember;
import io.trijet.world.SimulatedConnection;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// One machine of the cluster with its broker process, if any, and the watchdog that restarts it.
final class SimulatedMember {
    private static final String JOINING = "joining";
    private static final String OPENING = "opening";
    private static final String REMOVED = "was removed from the cluster";
    private static final long MAX_OPENING_NANOS = 300 * RunPlan.MILLI;

    private final World world;
    private final SimulatedNode machine;
    private final RandomGenerator opening;
    private final ExpectedExits expectedExits = new ExpectedExits();
    private final Supplier<NodeConfig> configured;
    private NodeConfig config;
    private final BiConsumer<SimulatedMember, Throwable> whenEnded;
    private final Function<BrokerNode, JoinRequests.Cluster> cluster;
    private final List<SimulatedConnection> connections = new ArrayList<>();
    private final List<GrpcLine> grpcLines = new ArrayList<>();
    private final ReplicaReader replicas = new ReplicaReader(this);
    private final Map<String, ReplicationView> beforeRollback = new TreeMap<>();
    private Optional<BrokerNode> broker = Optional.empty();
    private Optional<MessagingService> sessions = Optional.empty();
    private Optional<GracefulStop> leaving = Optional.empty();
    private boolean isShut;
    private boolean isCutOff;
    private boolean hasEndedPorts;
    private long downUntilNanos;
    private int crashedProcess = -1;
    private boolean isFormatDue;
    private boolean wasWiped;
    private boolean isOld;
    private boolean isAbsent;
    private boolean wasRejectedAsRemoved;
    /// The node list that other members send to a process that starts with an empty disk, before it becomes a
    /// broker.
    private NodeList nodes = NodeList.AS_FORMED;

    /// Creates a member. `configured` supplies the configuration for each new process, `cluster` returns a broker's
    /// view of its cluster, and `whenEnded` receives the cause if a process exits on its own.
    SimulatedMember(
            World world,
            SimulatedNode machine,
            Supplier<NodeConfig> configured,
            Function<BrokerNode, JoinRequests.Cluster> cluster,
            BiConsumer<SimulatedMember, Throwable> whenEnded) {
        this.world = world;
        this.machine = machine;
        this.configured = configured;
        opening = world.random("opening " + machine.id());
        config = configured.get();
        this.cluster = cluster;
        this.whenEnded = whenEnded;
        machine.whenFailed(this::ended);
        machine.whenHung(this::hung);
    }

    NodeId id() {
        return machine.id();
    }

    SimulatedNode machine() {
        return machine;
    }

    ReplicaReader replicas() {
        return replicas;
    }

    NodeConfig config() {
        return config;
    }

    Optional<BrokerNode> broker() {
        return machine.isUp() ? broker : Optional.empty();
    }

    /// Returns the gRPC service. It starts on first use, so that runs without version 5 clients have none of its
    /// events.
    Optional<MessagingService> sessions() {
        if (sessions.isEmpty()) sessions = broker().map(this::openGrpcPort);
        return sessions;
    }

    private MessagingService openGrpcPort(BrokerNode node) {
        var parts = node.parts();
        parts.routes()
                .grpc()
                .listensAt(new Address(parts.config().own().broker().host(), 8081));
        var service = new MessagingService(parts, this::acceptsClients);
        node.departure().onSendAway(() -> grpcLines.forEach(GrpcLine::sendAway));
        node.departure().onDrain(service::finishReceives);
        return service;
    }

    /// Returns true if clients can connect.
    boolean acceptsClients() {
        return broker().isPresent()
                && !isShut
                && !isCutOff
                && !hasEndedPorts
                && leaving.filter(GracefulStop::isTerminating).isEmpty();
    }

    /// Called when a client has connected.
    void accepted(SimulatedConnection connection) {
        connections.removeIf(SimulatedConnection::isClosedAtServer);
        connections.add(connection);
    }

    /// Called when a version 5 client has connected. A node that drains closes the connection again.
    void acceptedGrpc(GrpcLine line) {
        grpcLines.removeIf(known -> !known.isOpen());
        if (broker().filter(node -> node.departure().isFinal()).isPresent()) line.refuse();
        else grpcLines.add(line);
    }

    boolean hasClients() {
        return connections.stream().anyMatch(connection -> !connection.isClosedAtServer());
    }

    /// Closes the connections whose clients would overlook the end of the process, as the server's listener does.
    void announceStop() {
        connections.forEach(SimulatedConnection::announceStop);
    }

    private void disconnectOlderClients() {
        hasEndedPorts = true;
        announceStop();
    }

    /// Rejects or accepts clients, as the server's listener does.
    private void onAdmissionChanged(Optional<String> shutBecause) {
        isShut = shutBecause.isPresent();
        shutBecause.ifPresent(why -> connections.forEach(connection -> connection.close(why)));
    }

    /// Called when the process hangs. Disconnects clients as the server's detector of blocked event loops does from
    /// its own thread.
    private void hung(long untilNanos) {
        var delays = config.settings().admission();
        long cutOffNanos = world.nanos() + delays.shut().toNanos();
        if (cutOffNanos >= untilNanos) return;
        int process = machine.processes();
        world.at(cutOffNanos, () -> {
            if (!machine.isUp() || machine.processes() != process) return;
            isCutOff = true;
            connections.forEach(connection -> connection.close("the event loop is blocked"));
        });
        world.at(untilNanos + delays.open().toNanos(), () -> {
            if (machine.processes() == process) isCutOff = false;
        });
    }

    boolean isServing() {
        return broker().isPresent() && !machine.isPaused();
    }

    Lane lane() {
        return machine.lane(config.shards().getFirst());
    }

    Lane lane(String shard) {
        return machine.lane(shard);
    }

    /// Replaces the disk by an empty one, which is formatted at the next start.
    void wipe() {
        wasWiped = true;
        isFormatDue = true;
        ReplacedDisks.empty(machine.disk());
    }

    /// Rolls the disk back to its state at the time of the copy.
    void restore(DiskSnapshot copy) {
        wasWiped = true;
        ReplacedDisks.restore(machine.disk(), copy);
    }

    /// Returns true if the replica has stored a snapshot that no checkpoint covers yet, also if the node is down.
    boolean isInstallingSnapshot(int shardNumber) {
        return machine.disk().holds("group-" + shardNumber + "/replication/seed");
    }

    /// Records the state of a replica whose disk is about to be rolled back.
    void rollsBackFrom(ReplicationView replica) {
        beforeRollback.put(replica.shard(), replica);
    }

    /// Returns the persisted end of the shard's log before the last rollback, or 0 unless that happened in `term`.
    long rolledBackEnd(String shard, long term) {
        var replica = beforeRollback.get(shard);
        return replica != null && replica.leadership().term() == term ? replica.persistedEnd() : 0;
    }

    /// Sets whether the next process appears to other members as version 0.1.0.
    void isOld(boolean old) {
        isOld = old;
    }

    boolean isOld() {
        return isOld;
    }

    /// Returns true if the disk was ever wiped or rolled back.
    boolean wasWiped() {
        return wasWiped;
    }

    /// Sets whether the machine is outside the cluster, in which case no broker starts on it.
    void isAbsent(boolean absent) {
        isAbsent = absent;
    }

    boolean isAbsent() {
        return isAbsent;
    }

    /// Returns the address for other members: the client address with the next port, as nodes assume of each other.
    Address memberAddress() {
        var clients = config.own().broker();
        return new Address(clients.host(), clients.port() + 1);
    }

    /// Records the cluster's current node list, and starts this machine if it has just been added.
    void belongsTo(NodeList list) {
        nodes = list;
        if (!isAbsent) return;
        isAbsent = false;
        machine.kill();
        start();
    }

    /// Starts a process that sends join requests to `members`, unless one is already running.
    void askToJoin(List<NodeId> members) {
        if (!isAbsent || machine.isUp()) return;
        broker = Optional.empty();
        var environment = machine.start();
        var joining = machine.lane(JOINING);
        joining.post(() -> new ClusterJoining(members, Optional.of(memberAddress()), environment, joining).start());
    }

    /// Stops and wipes a machine that was removed from the cluster, so that it can be reused.
    void retire() {
        wasRejectedAsRemoved = false;
        isAbsent = true;
        machine.kill();
        wipe();
    }

    /// Starts a broker process, unless one is running or the machine is outside the cluster.
    void start() {
        if (machine.isUp() || isAbsent) return;
        config = configured.get();
        broker = Optional.empty();
        sessions = Optional.empty();
        leaving = Optional.empty();
        connections.clear();
        grpcLines.clear();
        isShut = false;
        isCutOff = false;
        hasEndedPorts = false;
        var started = machine.start();
        var environment = isOld ? OlderMember.of(started, Set.copyOf(config.shards())) : started;
        lane().post(() -> {
            try {
                var begun = CachedReads.blocking(() -> open(environment));
                begun.start();
                begun.onAdmission(why -> onAdmissionChanged(why.map(AdmissionRejection::message)));
                begun.departure().onDisconnect(this::disconnectOlderClients);
                var joining = machine.lane(JOINING);
                joining.post(
                        () -> new JoinRequests(cluster.apply(begun), begun.config(), begun.disks(), started, joining)
                                .start());
                openNewShards(begun.newShards());
                broker = Optional.of(begun);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot start", e);
            }
        });
    }

    /// Opens the data directory. This may block, because a server does it before its event loops serve anybody.
    private BrokerNode open(Environment environment) throws IOException {
        if (isFormatDue && DataDirectory.identity(environment.disk()).isEmpty()) BrokerNode.format(config, environment);
        isFormatDue = false;
        boolean isNew = !environment.disk().exists(StoredNodes.FILE) && !nodes.isAsFormed();
        if (isNew) StoredNodes.write(environment.disk(), nodes);
        return new BrokerNode(config, environment);
    }

    /// Opens new shards some time after learning of them, as the server's dedicated thread does.
    private void openNewShards(ShardOpener opener) {
        var lane = machine.lane(OPENING);
        var clock = machine.environment().clock();
        Runnable open =
                () -> opener.next().ifPresent(shard -> CachedReads.blockingStep(() -> opener.open(shard, _ -> {})));
        opener.onDue(() -> lane.post(() -> lane.at(clock.nanos() + opening.nextLong(MAX_OPENING_NANOS), open)));
    }

    /// Stops the process gracefully: at once, or after its clients have left, within `linger` at most. A later
    /// call with `ZERO` ends that wait.
    void leave(Duration linger, GracefulStop.Listener listener) {
        var node = broker();
        if (node.isEmpty()) return;
        if (!isLeaving()) leaving = Optional.of(new GracefulStop(this, node.get(), listener));
        else if (linger.isPositive()) return;
        if (linger.isPositive()) leaving.orElseThrow().stepDown(linger);
        else leaving.orElseThrow().leave();
    }

    /// Returns true during a graceful shutdown.
    boolean isLeaving() {
        return machine.isUp() && leaving.filter(GracefulStop::isInProgress).isPresent();
    }

    /// Prevents the watchdog from restarting the process until `release` is called.
    void holdDown() {
        downUntilNanos = Long.MAX_VALUE;
    }

    /// Prevents the watchdog from restarting the process before the given time. Never shortens an existing hold.
    void holdDownUntil(long nanos) {
        downUntilNanos = Math.max(downUntilNanos, nanos);
    }

    void release() {
        downUntilNanos = 0;
    }

    boolean isReleased() {
        return world.nanos() >= downUntilNanos;
    }

    boolean isHeldDown() {
        return !isReleased();
    }

    /// Records that the running process is killed in the middle of a disk call.
    void crashesInCall() {
        crashedProcess = machine.processes();
    }

    /// Returns true while the next process after such a crash opens its data.
    boolean isRecoveringFromCrashInCall() {
        return machine.isUp() && broker.isEmpty() && machine.processes() == crashedProcess + 1;
    }

    ExpectedExits expectedExits() {
        return expectedExits;
    }

    boolean isExpectedFailure(Throwable why) {
        return why instanceof NodeDied || expectedExits.includes(why, broker.isEmpty()) || wasRemoved(why);
    }

    /// Returns true if the process failed because it was restarted after its removal from the cluster.
    private static boolean wasRemoved(Throwable why) {
        var cause = why.getCause();
        return cause != null && String.valueOf(cause.getMessage()).contains(REMOVED);
    }

    /// Returns true if the node reports its removal from the cluster, in a warning or by failing to start.
    boolean reportsRemoval() {
        return wasRejectedAsRemoved
                || broker().flatMap(node -> node.parts().cluster().nodes().trouble())
                        .filter(why -> why.contains(REMOVED))
                        .isPresent();
    }

    void ended(Throwable why) {
        wasRejectedAsRemoved |= wasRemoved(why);
        whenEnded.accept(this, why);
    }
}
