// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.node.ShardOpener;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.controller.member.ClusterJoining;
import io.trijet.controller.member.JoinRequests;
import io.trijet.environment.Address;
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
    private final Supplier<NodeConfig> configured;
    private NodeConfig config;
    private final BiConsumer<SimulatedMember, Throwable> whenEnded;
    private final Function<BrokerNode, JoinRequests.Cluster> cluster;
    private final List<SimulatedConnection> connections = new ArrayList<>();
    private final ReplicaReader replicas = new ReplicaReader(this);
    private final Map<String, ReplicationView> beforeRollback = new TreeMap<>();
    private Optional<BrokerNode> broker = Optional.empty();
    private Optional<MessagingService> sessions = Optional.empty();
    private Optional<GracefulStop> leaving = Optional.empty();
    private boolean isShut;
    private boolean isCutOff;
    private long downUntilNanos;
    private boolean hasBadDisk;
    private boolean isFormatDue;
    private boolean wasWiped;
    private boolean isOld;
    private boolean isAbsent;
    private boolean wasRejectedAsRemoved;
    /// The node list that other members send to a process that starts with an empty disk, before it becomes a
    /// broker.
    private NodeList nodes = NodeList.AS_FORMED;

    /// `configured` is its configuration as a new process reads it; `cluster` is that to which a broker belongs, as it
    /// knows it; `whenEnded` gets the reason if a process ends by itself.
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

    /// Begins with its first client, so that runs without version 5 clients have none of its events.
    Optional<MessagingService> sessions() {
        if (sessions.isEmpty()) sessions = broker().map(this::openGrpcPort);
        return sessions;
    }

    private MessagingService openGrpcPort(BrokerNode node) {
        var parts = node.parts();
        parts.routes()
                .grpc()
                .listensAt(new Address(parts.config().own().broker().host(), 8081));
        return new MessagingService(parts, this::letsIn);
    }

    /// True while clients can connect.
    boolean letsIn() {
        return broker().isPresent()
                && !isShut
                && !isCutOff
                && leaving.filter(GracefulStop::isTerminating).isEmpty();
    }

    /// A client has connected.
    void accepted(SimulatedConnection connection) {
        connections.removeIf(SimulatedConnection::isClosedAtServer);
        connections.add(connection);
    }

    boolean hasClients() {
        return connections.stream().anyMatch(connection -> !connection.isClosedAtServer());
    }

    /// Rejects or accepts clients, as the server's listener does.
    private void environment(Optional<String> shutBecause) {
        isShut = shutBecause.isPresent();
        shutBecause.ifPresent(why -> connections.forEach(connection -> connection.close(why)));
    }

    /// Acts like the server's detector of blocked event loops, which has a thread of its own.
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
        machine.disk().faults().clear();
        // Its last process may have died in a call.
        machine.disk().revive();
        for (var directory : machine.disk().tree()) {
            for (var name : directory.names()) directory.delete(name);
            // It is another disk: no power cut may bring the old names back.
            SimulatedCluster.orFail(() -> {
                directory.fsyncNames();
                return directory;
            });
        }
    }

    /// Rolls the disk back to its state at the time of the copy. A restore never goes to a full disk.
    void restore(DiskSnapshot copy) {
        wasWiped = true;
        machine.disk().faults().clear();
        machine.disk().leaveAll();
        machine.disk().revive();
        SimulatedCluster.orFail(() -> {
            copy.restoreTo(machine.disk());
            return copy;
        });
    }

    /// Records the state of a replica whose disk is about to be rolled back.
    void rollsBackFrom(ReplicationView replica) {
        beforeRollback.put(replica.shard(), replica);
    }

    /// How much of a shard's log was on its disk before the last rollback, or 0 unless that happened in `term`.
    long rolledBackEnd(String shard, long term) {
        var replica = beforeRollback.get(shard);
        return replica != null && replica.leadership().term() == term ? replica.persistedEnd() : 0;
    }

    /// Sets whether its next process appears to the others as version 0.1.0.
    void isOld(boolean old) {
        isOld = old;
    }

    boolean isOld() {
        return isOld;
    }

    /// True if it lacks, or once lacked, data that its disk had.
    boolean wasWiped() {
        return wasWiped;
    }

    /// No process runs before the machine is added to the cluster.
    void isAbsent(boolean absent) {
        isAbsent = absent;
    }

    boolean isAbsent() {
        return isAbsent;
    }

    /// Where its clients are, one port above: as nodes take it of each other.
    Address memberAddress() {
        var clients = config.own().broker();
        return new Address(clients.host(), clients.port() + 1);
    }

    /// The cluster has these nodes now. A machine that is new among them is started.
    void belongsTo(NodeList list) {
        nodes = list;
        if (!isAbsent) return;
        isAbsent = false;
        machine.kill();
        start();
    }

    /// Starts a process that asks `members` to take the machine into the cluster, unless it asks already.
    void askToJoin(List<NodeId> members) {
        if (!isAbsent || machine.isUp()) return;
        broker = Optional.empty();
        var environment = machine.start();
        var joining = machine.lane(JOINING);
        joining.post(() -> new ClusterJoining(members, Optional.of(memberAddress()), environment, joining).start());
    }

    /// The machine is part of the cluster no more, and may be used for something else.
    void retire() {
        wasRejectedAsRemoved = false;
        isAbsent = true;
        machine.kill();
        wipe();
    }

    /// Starts a process, as far as that is possible at present.
    void start() {
        if (machine.isUp() || isAbsent) return;
        config = configured.get();
        broker = Optional.empty();
        sessions = Optional.empty();
        leaving = Optional.empty();
        connections.clear();
        isShut = false;
        isCutOff = false;
        var started = machine.start();
        var environment = isOld ? OlderMember.of(started, Set.copyOf(config.shards())) : started;
        lane().post(() -> {
            try {
                if (isFormatDue && DataDirectory.identity(environment.disk()).isEmpty())
                    BrokerNode.format(config, environment);
                isFormatDue = false;
                boolean isNew = !environment.disk().exists(StoredNodes.FILE) && !nodes.isAsFormed();
                if (isNew) StoredNodes.write(environment.disk(), nodes);
                var begun = new BrokerNode(config, environment);
                begun.start();
                begun.onAdmission(this::environment);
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

    /// Opens new shards some time after learning of them, as the server's dedicated thread does.
    private void openNewShards(ShardOpener opener) {
        var lane = machine.lane(OPENING);
        var clock = machine.environment().clock();
        Runnable open = () -> opener.next().ifPresent(shard -> opener.open(shard, _ -> {}));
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

    /// True during a graceful stop.
    boolean isLeaving() {
        return machine.isUp() && leaving.filter(GracefulStop::isUnderWay).isPresent();
    }

    /// Starts a process with another configuration, which it must reject, and stops it. True if it gave the
    /// configuration as the reason.
    boolean rejects(NodeConfig other) {
        var environment = machine.start();
        var said = new ArrayList<String>();
        machine.lane(config.shards().getFirst()).run(() -> {
            try {
                var begun = new BrokerNode(other, environment);
                whenEnded.accept(this, new IllegalStateException("started with an old configuration: " + begun.view()));
            } catch (IOException | NodeDied e) {
                said.add(String.valueOf(e.getMessage()));
            }
        });
        machine.kill();
        return said.stream().anyMatch(why -> why.contains("configured for"));
    }

    /// From a time when the cluster had one member less.
    NodeConfig withoutOneMember() {
        var others = config.members().stream()
                .filter(member -> !member.node().equals(id()))
                .toList();
        var gone = others.getLast();
        return with(
                config.members().stream().filter(member -> !member.equals(gone)).toList(), config.shards());
    }

    /// From a time when the cluster had one shard less or, if it has only one, when that had another name.
    NodeConfig withoutOneShard() {
        var shards = config.shards();
        return with(config.members(), shards.size() > 1 ? shards.subList(0, shards.size() - 1) : List.of("broker-old"));
    }

    private NodeConfig with(List<NodeConfig.Member> members, List<String> shards) {
        return new NodeConfig(
                config.cluster(), config.clusterId(), id(), members, shards, config.mode(), config.settings());
    }

    /// Keeps the watchdog from restarting it until `release`.
    void holdDown() {
        downUntilNanos = Long.MAX_VALUE;
    }

    /// Keeps the watchdog from restarting it until then, or until a later time that was requested before.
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

    /// Its disk was broken on purpose, so the process may end because of that.
    void excuse() {
        hasBadDisk = true;
    }

    boolean isExcused(Throwable why) {
        return why instanceof NodeDied || (hasBadDisk && isAboutDisk(why)) || wasRemoved(why);
    }

    /// It was started once more before the machine was taken away.
    private static boolean wasRemoved(Throwable why) {
        var cause = why.getCause();
        return cause != null && String.valueOf(cause.getMessage()).contains(REMOVED);
    }

    private static boolean isAboutDisk(Throwable why) {
        for (var cause = why; cause != null; cause = cause.getCause()) if (cause instanceof IOException) return true;
        return false;
    }

    /// True if the node reports that it was removed from the cluster, in a warning or by rejecting its start.
    boolean reportsRemoval() {
        return wasRejectedAsRemoved
                || broker().flatMap(node -> node.parts().cluster().nodes().trouble())
                        .filter(why -> why.contains(REMOVED))
                        .isPresent();
    }

    private void ended(Throwable why) {
        wasRejectedAsRemoved |= wasRemoved(why);
        whenEnded.accept(this, why);
    }
}
