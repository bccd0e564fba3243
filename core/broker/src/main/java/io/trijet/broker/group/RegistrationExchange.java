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
    private static final long ASK_PAUSE_NANOS = 200_000_000L;
    /// How long a node that has just started waits for nodes from which it has received nothing.
    private static final long PATIENCE_NANOS = 2_000_000_000L;

    /// The state of the reports received from another node.
    private static final class Peer {
        long boot;
        long sequence;
        boolean isWhole;
        long askedNanos;
        boolean hasAsked;
        long comingSequence = -1;
        int nextPart;
        /// Whether some of the peer's clients were dropped for lack of memory.
        boolean isTruncated;

        final Map<String, Client> coming = new LinkedHashMap<>();
    }

    private final FailureDetector detector;
    private final RemoteClients far;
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
            RemoteClients far,
            RegistrationMemory memory) {
        this.context = context;
        this.detector = detector;
        this.memory = memory;
        this.far = far;
        this.memberships = memberships;
        sender = new RegistrationSender(context, registry, peers.keySet());
        meet();
        if (mayHavePeers()) registry.onChange(sender::changed);
    }

    private boolean mayHavePeers() {
        return !peers.isEmpty() || context.config().electsLeaders();
    }

    /// Updates `peers` to match the cluster's current members.
    private void meet() {
        var others = new TreeSet<NodeId>();
        for (var member : context.config().members())
            if (!member.node().equals(context.config().self())) others.add(member.node());
        for (var known : List.copyOf(peers.keySet())) {
            if (others.contains(known)) continue;
            dropParts(Objects.requireNonNull(peers.remove(known)));
            whenChanged.accept(far.replace(known, Map.of()));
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
        meet();
        for (var peer : peers.keySet()) sender.send(peer, RegistrationMessage.Kind.HEAD);
        peers.forEach((node, peer) -> {
            boolean isDown = detector.health(node).state() == MemberHealth.State.DOWN;
            if (isDown) dropParts(peer);
            else if (peer.isTruncated && memory.isWellBelowCeiling()) ask(node, peer);
            if (isDown && peer.isWhole) {
                peer.isWhole = false;
                whenChanged.accept(far.replace(node, Map.of()));
            }
        });
        judge();
        context.after(BEAT_NANOS, this::beat);
    }

    /// Publishes whether the registrations of all live nodes have been received.
    private void judge() {
        boolean isYoung = context.clock().nanos() - startedNanos < PATIENCE_NANOS;
        boolean complete = peers.entrySet().stream().noneMatch(entry -> {
            var state = detector.health(entry.getKey()).state();
            boolean isMissed = state == MemberHealth.State.ALIVE || (isYoung && state != MemberHealth.State.DOWN);
            return isMissed && !entry.getValue().isWhole;
        });
        // Deferred, because new members are published at the end of this pass and other lanes must see them first.
        context.lane().defer(() -> memberships.complete(complete));
    }

    private void receive(NodeId from, Peer peer, RegistrationMessage news) {
        switch (news.kind()) {
            case ASK -> sender.sendAll(from);
            case HEAD -> {
                boolean isKnown = peer.isWhole && peer.boot == news.boot() && peer.sequence == news.sequence();
                if (!isKnown) ask(from, peer);
            }
            case CHANGE -> {
                boolean isOld = peer.boot == news.boot() && news.sequence() <= peer.sequence;
                boolean isNext = peer.boot == news.boot() && news.sequence() == peer.sequence + 1;
                if (peer.isWhole && isNext) apply(from, peer, news);
                else if (!peer.isWhole || !isOld) ask(from, peer);
            }
            case WHOLE -> gather(from, peer, news);
        }
    }

    private void apply(NodeId from, Peer peer, RegistrationMessage news) {
        peer.sequence = news.sequence();
        for (var entry : news.entries()) {
            if (entry.client().isPresent() && !fits(peer)) continue;
            whenChanged.accept(far.put(from, entry.connection(), entry.client().orElse(null)));
        }
    }

    private void gather(NodeId from, Peer peer, RegistrationMessage news) {
        boolean isOlder = peer.isWhole && peer.boot == news.boot() && news.sequence() < peer.sequence;
        if (isOlder) return;
        if (news.part() == 0) {
            dropParts(peer);
            peer.isTruncated = false;
            peer.comingSequence = news.sequence();
            peer.nextPart = 0;
        }
        if (news.part() != peer.nextPart || news.sequence() != peer.comingSequence) return;
        peer.nextPart++;
        // More parts are in flight; another request would fetch everything twice.
        if (peer.nextPart < news.parts()) peer.askedNanos = context.clock().nanos();
        for (var entry : news.entries())
            if (entry.client().isPresent() && fits(peer))
                memory.release(peer.coming.put(
                        entry.connection(), memory.retain(entry.client().get())));
        if (peer.nextPart < news.parts()) return;
        peer.boot = news.boot();
        peer.sequence = news.sequence();
        peer.isWhole = true;
        whenChanged.accept(far.replace(from, peer.coming));
        dropParts(peer);
        judge();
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

    private void ask(NodeId from, Peer peer) {
        long now = context.clock().nanos();
        if (peer.hasAsked && now - peer.askedNanos < ASK_PAUSE_NANOS) return;
        peer.hasAsked = true;
        peer.askedNanos = now;
        sender.send(from, RegistrationMessage.Kind.ASK);
    }

    private final class Incoming implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            var news = RegistrationMessage.decode(message);
            var peer = peers.get(from);
            if (news.isEmpty() || peer == null) context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
            else receive(from, peer, news.get());
        }

        @Override
        public void connected(NodeId member) {
            var peer = peers.get(member);
            if (peer == null) return;
            sender.send(member, RegistrationMessage.Kind.HEAD);
            if (!peer.isWhole) ask(member, peer);
        }
    }
}
