// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.forming;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.ClusterNodes;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.FormingMessage.Kind;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Environment;
import io.trijet.environment.Job;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.replication.FeatureLevel;
import io.trijet.storage.DataDirectory;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forms a cluster from nodes whose data directories were formatted separately: they agree on the list of initial
/// members before any of them can vote.
///
/// Such a directory contains the file `FORMING` until the list is decided. No broker runs on it before that, so it has
/// made no promises. The member whose name sorts first writes the list (`InitialMembers`) once **every** other member
/// has reported to this very process that it is also unformed. The others adopt the list from any member that has it.
/// So while one member knows the list, a disk that was lost and reformatted can never become an initial member this
/// way; it joins as a learner.
///
/// Runs before the `BrokerNode`, and then alongside it to respond to other members. Owned by one lane; `waitsFor` is
/// thread-safe. A member of an earlier version never responds: it belongs to a cluster that is already formed.
public final class ClusterForming {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterForming.class);
    private static final String FILE = "FORMING";
    /// The network channel. Its name contains a space, so it cannot collide with a shard name.
    private static final String CHANNEL = "cluster forming";

    private static final long POLL_INTERVAL_NANOS = 300_000_000L;
    /// The number of unanswered requests after which a connected member is assumed to run an earlier version.
    /// Sending them takes 30 s.
    private static final int MAX_REQUESTS = 100;

    private final Disk disk;
    private final NodeId self;
    private final List<NodeId> members;
    /// The cluster's nodes, according to the latest node list that this node has received, if any.
    private final ClusterNodes nodes;
    private final String directoryId;
    private final Network network;
    private final Lane lane;
    private final Clock clock;
    private final Meter meter;
    private final long requestNumber;
    private final Consumer<Optional<IOException>> whenDecided;
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private boolean isDecided;
    private SequencedMap<NodeId, String> initialMembers;
    private NodeList listed = NodeList.AS_FORMED;
    private int level;
    private volatile String waitsFor = "";

    /// The known state of another connected member.
    private static final class Peer {
        int requestCount;
        Optional<String> unformed = Optional.empty();
        boolean isFormed;
        boolean isConfiguredOtherwise;

        boolean hasResponded() {
            return isFormed || unformed.isPresent();
        }

        boolean isFormedUnknown() {
            return !isConfiguredOtherwise && (isFormed || (unformed.isEmpty() && requestCount >= MAX_REQUESTS));
        }
    }

    /// Creates the formation process. `whenDecided` is called on `lane` once the initial members are agreed and the
    /// broker may start, or with the exception if they could not be stored.
    public ClusterForming(
            NodeConfig config, Environment environment, Lane lane, Consumer<Optional<IOException>> whenDecided)
            throws IOException {
        disk = environment.disk();
        self = config.self();
        nodes = config.nodes();
        members =
                config.members().stream().map(NodeConfig.Member::node).sorted().toList();
        directoryId = DataDirectory.identity(disk)
                .map(found -> InitialMembers.directoryId(found.directoryId()))
                .orElseThrow(() -> new IOException("the data directory is not formatted: run 'trijet format'"));
        network = environment.network();
        this.lane = lane;
        clock = environment.clock();
        meter = environment.meter();
        requestNumber = environment.randomness().nextLong();
        this.whenDecided = whenDecided;
        initialMembers = InitialMembers.read(disk);
        level = FeatureLevel.open(disk).current();
        isDecided = !initialMembers.isEmpty() || !isPending(disk);
    }

    /// Marks the data directory as not belonging to a cluster yet, so that the nodes agree on the initial members
    /// at their first start. Durable on return.
    public static void postpone(Disk disk) throws IOException {
        disk.replace(FILE, MemorySegment.ofArray(new byte[] {'\n'}));
    }

    /// Returns whether the data directory is still waiting for its cluster to be formed. No broker may run on it
    /// until then.
    public static boolean isPending(Disk disk) {
        return disk.exists(FILE);
    }

    /// Starts responding to other members and, if the initial members are undecided, polling them. Must be called
    /// on the lane.
    public void start() {
        if (isDecided) report();
        else
            Job.in(Scope.on(lane), "forming the cluster", ReadPriority.BACKGROUND, this::pollPeers)
                    .run();
        network.onReceive(CHANNEL, lane, new Incoming());
    }

    /// Returns a human-readable description of the members that formation waits for, or empty once it is complete.
    public Optional<String> waitsFor() {
        var why = waitsFor;
        return why.isEmpty() ? Optional.empty() : Optional.of(why);
    }

    private Job.Next pollPeers() {
        if (isDecided) return Job.Next.DONE;
        peers.forEach((member, peer) -> {
            if (peer.unformed.isEmpty()) peer.requestCount++;
            send(member, Kind.ASK, requestNumber, configured(""));
        });
        decide();
        describe();
        return new Job.Next.At(clock.nanos() + POLL_INTERVAL_NANOS);
    }

    private void send(NodeId to, Kind kind, long answered, SortedMap<NodeId, String> list) {
        var known = kind == Kind.FORMED ? nodes.list() : NodeList.AS_FORMED;
        network.send(to, CHANNEL, new FormingMessage(kind, answered, level, list, known).encode(), MemorySegment.NULL);
    }

    /// Maps each configured member to a directory id: `own` for this node, and an empty string for the others.
    private SortedMap<NodeId, String> configured(String own) {
        var list = new TreeMap<NodeId, String>();
        for (var member : members) list.put(member, member.equals(self) ? own : "");
        return list;
    }

    private void respond(NodeId from, FormingMessage asked) {
        if (isDecided) send(from, Kind.FORMED, asked.requestNumber(), new TreeMap<>(initialMembers));
        else send(from, Kind.UNFORMED, asked.requestNumber(), configured(directoryId));
    }

    private void onResponse(NodeId from, FormingMessage reported) {
        var peer = peers.computeIfAbsent(from, _ -> new Peer());
        if (reported.kind() == Kind.UNFORMED) {
            peer.isConfiguredOtherwise =
                    !List.copyOf(reported.members().keySet()).equals(members);
            peer.unformed = Optional.ofNullable(reported.members().get(from)).filter(_ -> !peer.isConfiguredOtherwise);
        } else {
            peer.isFormed = true;
            peer.unformed = Optional.empty();
            peer.isConfiguredOtherwise = !fits(reported);
            if (!reported.members().isEmpty() && !peer.isConfiguredOtherwise) {
                listed = reported.nodes();
                adopt(reported.members(), Math.clamp(reported.level(), FeatureLevel.FIRST, FeatureLevel.NEWEST));
            }
        }
        decide();
    }

    /// Returns whether this node is a member of the cluster that a peer has described. If that cluster's membership
    /// has ever changed, its node list decides; otherwise its members must match the local configuration.
    private boolean fits(FormingMessage reported) {
        if (reported.nodes().isAsFormed())
            return reported.members().isEmpty()
                    || List.copyOf(reported.members().keySet()).equals(members);
        return reported.nodes().isPresent(self);
    }

    private void decide() {
        if (isDecided) return;
        int others = members.size() - 1;
        var list = new TreeMap<NodeId, String>();
        peers.forEach((member, peer) -> peer.unformed.ifPresent(theirs -> list.put(member, theirs)));
        if (list.size() == others && self.equals(members.getFirst())) {
            list.put(self, directoryId);
            adopt(list, FeatureLevel.NEWEST);
            return;
        }
        // Members that belong to a cluster but do not know its initial members: their disks were replaced, or
        // they run an earlier version.
        long formed = peers.values().stream().filter(Peer::isFormedUnknown).count();
        if (formed > members.size() / 2 || formed == others) adopt(new TreeMap<>(), FeatureLevel.FIRST);
    }

    /// Stores the list of initial members, which is empty if no member knows it, and the feature level.
    private void adopt(SortedMap<NodeId, String> list, int clusterLevel) {
        if (isDecided) return;
        try {
            if (!listed.isAsFormed()) StoredNodes.write(disk, listed);
            if (list.isEmpty()) FeatureLevel.begin(disk, clusterLevel);
            else InitialMembers.write(disk, new TreeMap<>(list), clusterLevel);
        } catch (IOException e) {
            whenDecided.accept(Optional.of(e));
            return;
        }
        initialMembers = new TreeMap<>(list);
        level = clusterLevel;
        isDecided = true;
        LOG.info("cluster formed node={} votes={}", self, directoryId.equals(initialMembers.get(self)));
        report();
    }

    private void report() {
        waitsFor = "";
        try {
            CachedReads.blockingStep(() -> {
                if (!isPending(disk)) return;
                disk.delete(FILE);
                disk.fsyncNames();
            });
            whenDecided.accept(Optional.empty());
        } catch (IOException e) {
            whenDecided.accept(Optional.of(e));
        }
    }

    private void describe() {
        if (isDecided) return;
        var missing = new ArrayList<NodeId>();
        var different = new ArrayList<NodeId>();
        for (var member : members) {
            var peer = peers.get(member);
            if (peer != null && peer.isConfiguredOtherwise) different.add(member);
            else if (!member.equals(self) && (peer == null || !peer.hasResponded())) missing.add(member);
        }
        if (!different.isEmpty())
            waitsFor = "the cluster is not formed yet: the configuration of " + different + " lists members other than "
                    + members + ": use the same list on every node";
        else if (!missing.isEmpty())
            waitsFor = "the cluster is not formed yet: " + missing
                    + " cannot be reached. Run 'trijet format' and 'trijet server' there too, with the same"
                    + " members, cluster and secret-file. If this directory replaces a lost one and the other"
                    + " nodes are already running, run 'trijet format' here again with --cluster-id ID,"
                    + " where ID is clusterId in /v1/node of any of them; this directory holds no messages yet";
        else waitsFor = "the cluster is being formed: wait";
    }

    private final class Incoming implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            var decoded = FormingMessage.decode(message);
            if (decoded.isEmpty()) meter.add(BrokerMetric.REQUESTS_MALFORMED, 1);
            else if (decoded.get().kind() == Kind.ASK) respond(from, decoded.get());
            else if (!isDecided && decoded.get().requestNumber() == requestNumber) onResponse(from, decoded.get());
        }

        /// Resets the peer's state, because it may now be a different process with a different disk.
        @Override
        public void connected(NodeId member) {
            peers.put(member, new Peer());
            if (!isDecided) send(member, Kind.ASK, requestNumber, configured(""));
        }

        @Override
        public void lost(NodeId member) {
            peers.remove(member);
        }
    }
}
