// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientRegistry;
import io.trijet.dispatch.client.RegistrationMemory;
import io.trijet.dispatch.client.RemoteClients;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Exchanges client registrations with the other nodes, so that every node can respond about all clients.
///
/// Owned by the first shard's lane. The changes of one pass are sent together. Every second a node announces its
/// sequence number; a node that has missed an update requests the full state. A node's report is valid until it sends
/// another or is DOWN.
public final class RegistrationExchange implements Feature {
    private static final long BEAT_NANOS = 1_000_000_000L;
    private static final long REQUEST_BACKOFF_NANOS = 200_000_000L;
    /// How long a node that has just started waits for nodes from which it has received nothing.
    private static final long STARTUP_WAIT_NANOS = 2_000_000_000L;

    /// The state of the reports received from another node.
    private static final class Peer {
        long boot;
        long sequence;
        boolean hasFullState;
        long askedNanos;
        boolean hasAsked;
        long comingSequence = -1;
        int nextPart;
        /// Whether some of the peer's clients were dropped for lack of memory.
        boolean isTruncated;

        final Map<String, Client> coming = new LinkedHashMap<>();
    }

    private final FailureDetector detector;
    private final RemoteClients remoteClients;
    private final SharedMemberships memberships;
    private final ShardContext context;
    private final RegistrationMemory memory;
    private final RegistrationSender sender;
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    private Consumer<SortedSet<String>> whenChanged = _ -> {};

    private long startedNanos;

    public RegistrationExchange(
            ShardContext context,
            FailureDetector detector,
            SharedMemberships memberships,
            ClientRegistry registry,
            RemoteClients remoteClients,
            RegistrationMemory memory,
            FeatureLevel level) {
        this.context = context;
        this.detector = detector;
        this.memory = memory;
        this.remoteClients = remoteClients;
        this.memberships = memberships;
        sender = new RegistrationSender(context, registry, peers.keySet(), level);
        updatePeers();
        if (mayHavePeers()) registry.onChange(sender::changed);
    }

    private boolean mayHavePeers() {
        return !peers.isEmpty() || context.config().electsLeaders();
    }

    /// Updates `peers` to match the cluster's current members.
    private void updatePeers() {
        var others = new TreeSet<NodeId>();
        for (var member : context.config().members())
            if (!member.node().equals(context.config().self())) others.add(member.node());
        for (var known : List.copyOf(peers.keySet())) {
            if (others.contains(known)) continue;
            dropParts(Objects.requireNonNull(peers.remove(known)));
            whenChanged.accept(remoteClients.replace(known, Map.of()));
        }
        for (var node : others) peers.computeIfAbsent(node, _ -> new Peer());
    }

    /// Registers a listener for the consumer groups that changed because of other nodes' reports.
    void onChange(Consumer<SortedSet<String>> listener) {
        whenChanged = listener;
    }

    @Override
    public void start() {
        startedNanos = context.clock().nanos();
        if (!mayHavePeers()) {
            memberships.complete(true);
            return;
        }
        context.environment().network().onReceive(NodeConfig.CLIENTS_CHANNEL, context.lane(), new Incoming());
        beat();
    }

    private void beat() {
        updatePeers();
        for (var peer : peers.keySet()) sender.send(peer, RegistrationMessage.Kind.HEAD);
        peers.forEach((node, peer) -> {
            boolean isDown = detector.health(node).state() == MemberHealth.State.DOWN;
            if (isDown) dropParts(peer);
            else if (peer.isTruncated && memory.isWellBelowCeiling()) requestFullState(node, peer);
            if (isDown && peer.hasFullState) {
                peer.hasFullState = false;
                whenChanged.accept(remoteClients.replace(node, Map.of()));
            }
        });
        publishCompleteness();
        context.after(BEAT_NANOS, this::beat);
    }

    /// Publishes whether the registrations of all live nodes have been received.
    private void publishCompleteness() {
        boolean isYoung = context.clock().nanos() - startedNanos < STARTUP_WAIT_NANOS;
        boolean complete = peers.entrySet().stream().noneMatch(entry -> {
            var state = detector.health(entry.getKey()).state();
            boolean isMissed = state == MemberHealth.State.ALIVE || (isYoung && state != MemberHealth.State.DOWN);
            return isMissed && !entry.getValue().hasFullState;
        });
        // Deferred, because new members are published at the end of this pass and other lanes must see them
        // first.
        context.lane().defer(() -> memberships.complete(complete));
    }

    private void receive(NodeId from, Peer peer, RegistrationMessage update) {
        switch (update.kind()) {
            case ASK -> sender.sendAll(from);
            case HEAD -> {
                boolean isKnown = peer.hasFullState && peer.boot == update.boot() && peer.sequence == update.sequence();
                if (!isKnown) requestFullState(from, peer);
            }
            case CHANGE -> {
                boolean isOld = peer.boot == update.boot() && update.sequence() <= peer.sequence;
                boolean isNext = peer.boot == update.boot() && update.sequence() == peer.sequence + 1;
                if (peer.hasFullState && isNext) apply(from, peer, update);
                else if (!peer.hasFullState || !isOld) requestFullState(from, peer);
            }
            case WHOLE -> gather(from, peer, update);
        }
    }

    private void apply(NodeId from, Peer peer, RegistrationMessage update) {
        peer.sequence = update.sequence();
        for (var entry : update.entries()) {
            if (entry.client().isPresent() && !fits(peer)) continue;
            whenChanged.accept(
                    remoteClients.put(from, entry.connection(), entry.client().orElse(null)));
        }
    }

    private void gather(NodeId from, Peer peer, RegistrationMessage update) {
        boolean isOlder = peer.hasFullState && peer.boot == update.boot() && update.sequence() < peer.sequence;
        if (isOlder) return;
        if (update.part() == 0) {
            dropParts(peer);
            peer.isTruncated = false;
            peer.comingSequence = update.sequence();
            peer.nextPart = 0;
        }
        if (update.part() != peer.nextPart || update.sequence() != peer.comingSequence) return;
        peer.nextPart++;
        // More parts are in flight; another request would fetch everything twice.
        if (peer.nextPart < update.parts()) peer.askedNanos = context.clock().nanos();
        for (var entry : update.entries())
            if (entry.client().isPresent() && fits(peer))
                memory.release(peer.coming.put(
                        entry.connection(), memory.retain(entry.client().get())));
        if (peer.nextPart < update.parts()) return;
        peer.boot = update.boot();
        peer.sequence = update.sequence();
        peer.hasFullState = true;
        whenChanged.accept(remoteClients.replace(from, peer.coming));
        dropParts(peer);
        publishCompleteness();
    }

    private boolean fits(Peer peer) {
        if (!memory.isAtCeiling()) return true;
        peer.isTruncated = true;
        context.meter().add(BrokerMetric.CLIENTS_NOT_TOLD, 1);
        return false;
    }

    private void dropParts(Peer peer) {
        peer.coming.values().forEach(memory::release);
        peer.coming.clear();
        peer.comingSequence = -1;
    }

    private void requestFullState(NodeId from, Peer peer) {
        long now = context.clock().nanos();
        if (peer.hasAsked && now - peer.askedNanos < REQUEST_BACKOFF_NANOS) return;
        peer.hasAsked = true;
        peer.askedNanos = now;
        sender.send(from, RegistrationMessage.Kind.ASK);
    }

    private final class Incoming implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            var update = RegistrationMessage.decode(message);
            var peer = peers.get(from);
            if (update.isEmpty() || peer == null) context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
            else receive(from, peer, update.get());
        }

        @Override
        public void connected(NodeId member) {
            var peer = peers.get(member);
            if (peer == null) return;
            sender.send(member, RegistrationMessage.Kind.HEAD);
            if (!peer.hasFullState) requestFullState(member, peer);
        }
    }
}
