// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.feature.Feature;
import io.trijet.environment.Connection;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.BrokerMetric;
import io.trijet.shard.ShardContext;
import io.trijet.shard.client.Client;
import io.trijet.shard.client.ClientRegistry;
import io.trijet.shard.client.RemoteClients;
import io.trijet.shard.client.SharedMemberships;
import io.trijet.shard.config.NodeConfig;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
    /// The size of one message. A client that by itself exceeds the limit for a JSON text is not propagated.
    private static final int PART_BYTES = 1 << 20;
    private static final int MAX_ENTRY_BYTES = 3 << 20;

    /// Reports of another node, as far as they have come.
    private static final class Peer {
        long boot;
        long sequence;
        boolean isWhole;
        long askedNanos;
        boolean hasAsked;
        long comingSequence = -1;
        int nextPart;
        Map<String, Client> coming = new LinkedHashMap<>();
    }

    private final FailureDetector detector;
    private final ClientRegistry registry;
    private final RemoteClients far;
    private final SharedMemberships memberships;
    private final ShardContext context;
    private final long boot;
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    private final Map<String, Optional<Client>> changes = new LinkedHashMap<>();
    /// Clients of version 5 may share an address: each has a number, too.
    private final Map<Connection, String> names = new HashMap<>();
    private Consumer<SortedSet<String>> whenChanged = _ -> {};
    private long sequence;
    private long named;
    private long startedNanos;

    public RegistrationExchange(
            ShardContext context,
            FailureDetector detector,
            SharedMemberships memberships,
            ClientRegistry registry,
            RemoteClients far) {
        this.context = context;
        this.detector = detector;
        this.registry = registry;
        this.far = far;
        this.memberships = memberships;
        boot = context.environment().randomness().nextLong();
        meet();
        if (mayHavePeers()) registry.onChange(this::changed);
    }

    private boolean mayHavePeers() {
        return !peers.isEmpty() || context.config().electsLeaders();
    }

    /// Nodes come and leave.
    private void meet() {
        var others = new TreeSet<NodeId>();
        for (var member : context.config().members())
            if (!member.node().equals(context.config().self())) others.add(member.node());
        for (var known : List.copyOf(peers.keySet())) {
            if (others.contains(known)) continue;
            peers.remove(known);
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
        for (var peer : peers.keySet())
            send(peer, RegistrationMessage.of(RegistrationMessage.Kind.HEAD, boot, sequence));
        peers.forEach((node, peer) -> {
            boolean isDown = detector.health(node).state() == MemberHealth.State.DOWN;
            if (isDown && peer.isWhole) {
                peer.isWhole = false;
                whenChanged.accept(far.replace(node, Map.of()));
            }
        });
        judge();
        context.after(BEAT_NANOS, this::beat);
    }

    /// Whether all that can be known is known.
    private void judge() {
        boolean isYoung = context.clock().nanos() - startedNanos < PATIENCE_NANOS;
        boolean complete = peers.entrySet().stream().noneMatch(entry -> {
            var state = detector.health(entry.getKey()).state();
            boolean isMissed = state == MemberHealth.State.ALIVE || (isYoung && state != MemberHealth.State.DOWN);
            return isMissed && !entry.getValue().isWhole;
        });
        // The members that this pass has learned of are published at its end, and other lanes must see them first.
        context.lane().defer(() -> memberships.complete(complete));
    }

    // ---- sending

    private void changed(Connection connection, @Nullable Client client) {
        if (changes.isEmpty()) context.lane().defer(this::reportChanges);
        var name = nameOf(connection);
        if (client == null) names.remove(connection);
        changes.put(name, Optional.ofNullable(client));
    }

    private String nameOf(Connection connection) {
        return names.computeIfAbsent(connection, _ -> connection.remote() + "/" + named++);
    }

    private void reportChanges() {
        var entries = new ArrayList<RegistrationMessage.Entry>();
        changes.forEach((connection, client) -> entries.add(new RegistrationMessage.Entry(connection, client)));
        changes.clear();
        for (var part : parts(entries)) {
            sequence++;
            var news = new RegistrationMessage(RegistrationMessage.Kind.CHANGE, boot, sequence, 0, 1, part);
            for (var peer : peers.keySet()) send(peer, news);
        }
    }

    private void broadcast(NodeId to) {
        var entries = new ArrayList<RegistrationMessage.Entry>();
        for (var connection : registry.connections()) {
            entries.add(new RegistrationMessage.Entry(
                    nameOf(connection), Optional.ofNullable(registry.client(connection))));
        }
        var parts = parts(entries);
        for (int i = 0; i < parts.size(); i++) {
            send(
                    to,
                    new RegistrationMessage(
                            RegistrationMessage.Kind.WHOLE, boot, sequence, i, parts.size(), parts.get(i)));
        }
    }

    /// At least one, each as large as a message may be.
    private List<List<RegistrationMessage.Entry>> parts(List<RegistrationMessage.Entry> entries) {
        var parts = new ArrayList<List<RegistrationMessage.Entry>>();
        var part = new ArrayList<RegistrationMessage.Entry>();
        int bytes = 0;
        for (var entry : entries) {
            int size = RegistrationMessage.size(entry);
            if (size > MAX_ENTRY_BYTES) {
                context.meter().add(BrokerMetric.CLIENTS_NOT_TOLD, 1);
                continue;
            }
            if (!part.isEmpty() && bytes + size > PART_BYTES) {
                parts.add(List.copyOf(part));
                part.clear();
                bytes = 0;
            }
            part.add(entry);
            bytes += size;
        }
        parts.add(List.copyOf(part));
        return parts;
    }

    private void send(NodeId to, RegistrationMessage news) {
        context.environment().network().send(to, NodeConfig.CLIENTS_CHANNEL, news.encode(), MemorySegment.NULL);
    }

    // ---- receiving

    private void receive(NodeId from, Peer peer, RegistrationMessage news) {
        switch (news.kind()) {
            case ASK -> broadcast(from);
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
            whenChanged.accept(far.put(from, entry.connection(), entry.client().orElse(null)));
        }
    }

    private void gather(NodeId from, Peer peer, RegistrationMessage news) {
        boolean isOlder = peer.isWhole && peer.boot == news.boot() && news.sequence() < peer.sequence;
        if (isOlder) return;
        if (news.part() == 0) {
            peer.coming = new LinkedHashMap<>();
            peer.comingSequence = news.sequence();
            peer.nextPart = 0;
        }
        if (news.part() != peer.nextPart || news.sequence() != peer.comingSequence) return;
        peer.nextPart++;
        for (var entry : news.entries())
            entry.client().ifPresent(client -> peer.coming.put(entry.connection(), client));
        if (peer.nextPart < news.parts()) return;
        peer.boot = news.boot();
        peer.sequence = news.sequence();
        peer.isWhole = true;
        whenChanged.accept(far.replace(from, peer.coming));
        peer.coming = new LinkedHashMap<>();
        judge();
    }

    private void ask(NodeId from, Peer peer) {
        long now = context.clock().nanos();
        if (peer.hasAsked && now - peer.askedNanos < ASK_PAUSE_NANOS) return;
        peer.hasAsked = true;
        peer.askedNanos = now;
        send(from, RegistrationMessage.of(RegistrationMessage.Kind.ASK, boot, sequence));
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
            send(member, RegistrationMessage.of(RegistrationMessage.Kind.HEAD, boot, sequence));
            if (!peer.isWhole) ask(member, peer);
        }
    }
}
