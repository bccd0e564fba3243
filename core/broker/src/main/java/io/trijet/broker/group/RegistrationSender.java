// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.RegistrationMessage.Entry;
import io.trijet.broker.group.RegistrationMessage.Kind;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientRegistry;
import io.trijet.environment.Connection;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sends this node's client registrations to the other nodes: changes to all, and the full state to one that asks.
///
/// Owned by the first shard's lane. One step encodes one message. Changes wait while a full state is being sent,
/// because its receiver could not apply them yet.
final class RegistrationSender {
    /// The target size of a message. The entry that reaches this size is the message's last.
    private static final Tunable PART_BYTES = new Tunable("RegistrationSender.PART_BYTES", 64 << 10, 1);
    /// The maximum size of one client's entry. A larger one is not propagated, because of the size limit for JSON
    /// texts.
    private static final int MAX_ENTRY_BYTES = 3 << 20;

    private final ShardContext context;
    private final ClientRegistry registry;
    private final FeatureLevel level;
    private final Set<NodeId> peers;
    private final long boot;
    private final Job sending;
    /// The unique name of each connection: its address and a serial number, because version 5 clients may share an
    /// address.
    private final Map<Connection, String> names = new LinkedHashMap<>();

    private final SequencedMap<String, Optional<Client>> changes = new LinkedHashMap<>();
    /// The nodes waiting for a full copy of this node's client registrations. They are served one at a time, in
    /// order.
    private final SequencedSet<NodeId> requesters = new LinkedHashSet<>();

    private final SequencedMap<String, Optional<Client>> unsent = new LinkedHashMap<>();
    private int nextPart;
    private long sequence;
    private long named;

    /// Creates a sender. `peers` is a live view of the set of other nodes.
    RegistrationSender(ShardContext context, ClientRegistry registry, Set<NodeId> peers, FeatureLevel level) {
        this.level = level;
        this.context = context;
        this.registry = registry;
        this.peers = peers;
        boot = context.environment().randomness().nextLong();
        sending = Job.in(context.lane(), "sending registrations", ReadPriority.BACKGROUND, this::step);
    }

    /// Sends a message without clients.
    void send(NodeId to, Kind kind) {
        send(to, RegistrationMessage.of(kind, boot, sequence).encode());
    }

    void changed(Connection connection, @Nullable Client client) {
        changes.put(nameOf(connection), Optional.ofNullable(client));
        if (client == null) names.remove(connection);
        sending.wake();
    }

    void sendAll(NodeId to) {
        requesters.add(to);
        sending.wake();
    }

    private String nameOf(Connection connection) {
        return names.computeIfAbsent(connection, _ -> connection.remote() + "/" + named++);
    }

    private Next step() {
        if (!unsent.isEmpty()) sendPart();
        else {
            if (!changes.isEmpty()) sendChanges();
            if (!requesters.isEmpty()) beginFullState();
        }
        return changes.isEmpty() && requesters.isEmpty() ? Next.DONE : Next.MORE;
    }

    private void sendChanges() {
        var message = new RegistrationMessage(Kind.CHANGE, boot, ++sequence, 0, 1, takePart(changes)).encode();
        for (var peer : peers) send(peer, message);
    }

    /// Starts sending a full copy of the client registrations. The copy may already reflect queued changes, which
    /// is harmless because applying a change twice has no effect.
    private void beginFullState() {
        names.forEach((connection, name) -> unsent.put(name, Optional.ofNullable(registry.client(connection))));
        nextPart = 0;
        sendPart();
    }

    /// Sends the next part of the full copy of the client registrations. The total number of parts need not be
    /// exact, because receivers of all versions use it only to recognize the last part.
    private void sendPart() {
        var entries = takePart(unsent);
        int part = nextPart++;
        int partCount = unsent.isEmpty() ? nextPart : nextPart + 1;
        send(
                requesters.getFirst(),
                new RegistrationMessage(Kind.WHOLE, boot, sequence, part, partCount, entries).encode());
        if (unsent.isEmpty()) requesters.removeFirst();
    }

    private List<Entry> takePart(SequencedMap<String, Optional<Client>> from) {
        var part = new ArrayList<Entry>();
        for (int bytes = 0; bytes < context.tuned(PART_BYTES) && !from.isEmpty(); ) {
            var next = from.pollFirstEntry();
            var entry = new Entry(next.getKey(), next.getValue().map(this::asReported));
            int size = RegistrationMessage.size(entry);
            part.add(entry);
            bytes += size;
            if (size > MAX_ENTRY_BYTES || !RegistrationMessage.fits(part, bytes)) {
                part.removeLast();
                context.meter().add(BrokerMetric.CLIENTS_NOT_TOLD, 1);
            }
        }
        return part;
    }

    private Client asReported(Client client) {
        return level.current() >= FeatureLevel.SHARED_IDS ? client : client.sharingIdAt(0);
    }

    private void send(NodeId to, MemorySegment message) {
        context.environment().network().send(to, NodeConfig.CLIENTS_CHANNEL, message, MemorySegment.NULL);
    }
}
