// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.feature.Feature;
import io.trijet.broker.transaction.ProducerCheckRelay;
import io.trijet.environment.Connection;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Push;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.BrokerMetric;
import io.trijet.shard.ShardContext;
import io.trijet.shard.client.Client;
import io.trijet.shard.client.ClientRegistry;
import io.trijet.shard.client.RemoteClients;
import io.trijet.shard.client.SessionConnection;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.transaction.HalfMessages;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// Asks one producer of a group for the outcome of its transaction: a producer connected to this node, or else one on
/// another node, to which the half message is sent.
///
/// Owned by the first shard's lane. Never retries. A member of an earlier version does not listen on this channel.
public final class ProducerChecks implements Feature {
    /// No group can have this name.
    static final String CHANNEL = "transaction checks";

    private final ClientRegistry registry;
    private final RemoteClients far;
    private final ClientPushes pushes;
    private final ProducerCheckRelay queries;
    private final ShardContext context;
    private final Network network;
    private int turn;

    public ProducerChecks(
            ShardContext context,
            ProducerCheckRelay queries,
            ClientRegistry registry,
            RemoteClients far,
            ClientPushes pushes) {
        this.context = context;
        this.registry = registry;
        this.far = far;
        this.pushes = pushes;
        this.queries = queries;
        network = context.environment().network();
    }

    @Override
    public void start() {
        queries.listen(this::ask);
        network.onReceive(CHANNEL, context.lane(), this::received);
    }

    @Override
    public void everySecond() {
        var groups = new HashSet<>(registry.producerGroups());
        groups.addAll(far.producerGroups());
        var ids = new HashSet<String>();
        for (var entry : registry.registered())
            if (!entry.client().producerGroups().isEmpty())
                ids.add(entry.client().id());
        far.producerIds().forEach(ids::add);
        queries.connected(groups, ids);
    }

    private void ask(StoredMessage half) {
        var group = ProducerCheckRelay.groupOf(half);
        var ofSender =
                sender(half).map(id -> far.nodesOfProducers(group, id::equals)).orElse(List.of());
        if ((ofSender.isEmpty() || !senderHere(half).isEmpty()) && askHere(half)) return;
        var nodes = ofSender.isEmpty() ? far.nodesOfProducers(group, _ -> true) : ofSender;
        if (nodes.isEmpty()) context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        else
            network.send(nodes.get(nextTurn(nodes.size())), CHANNEL, half.encodeAs(half.toDraft()), MemorySegment.NULL);
    }

    /// The version 5 client that sent it gets the first check and every second one: the other producers of its topic
    /// may have no checker. They get the rest, in case the sender is stuck.
    private static Optional<String> sender(StoredMessage half) {
        boolean isOdd = half.properties()
                .get(PropertyNames.TRANSACTION_CHECK_TIMES)
                .orElse("1")
                .matches("[0-9]*[13579]");
        return half.properties().get(PropertyNames.SENDER).filter(_ -> isOdd);
    }

    private List<Connection> senderHere(StoredMessage half) {
        var sender = sender(half);
        if (sender.isEmpty()) return List.of();
        return registry.producersOf(ProducerCheckRelay.groupOf(half)).stream()
                .filter(each -> Optional.ofNullable(registry.client(each))
                        .map(Client::id)
                        .equals(sender))
                .toList();
    }

    /// False if no producer of the group is connected here.
    private boolean askHere(StoredMessage half) {
        var producers = senderHere(half);
        if (producers.isEmpty()) producers = registry.producersOf(ProducerCheckRelay.groupOf(half));
        if (producers.isEmpty()) return false;
        var real = HalfMessages.real(half);
        var bytes = half.encodeAs(real);
        var brokerName = context.config().shards().get(MessageWriter.shardNumber(half.physicalOffset()));
        var producer = producers.get(nextTurn(producers.size()));
        if (producer instanceof SessionConnection session) session.check(brokerName, MessageCodec.decode(bytes, 0));
        else pushes.report(producer, Push.checkTransaction(brokerName, half, real.topic(), bytes));
        return true;
    }

    private int nextTurn(int count) {
        turn = turn == Integer.MAX_VALUE ? 0 : turn + 1;
        return turn % count;
    }

    private void received(NodeId from, MemorySegment message) {
        try {
            var half = MessageCodec.decode(HeapBytes.copyOf(message), 0);
            boolean isAsked = MessageWriter.shardNumber(half.physicalOffset())
                            < context.config().shards().size()
                    && askHere(half);
            if (!isAsked) context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        } catch (MalformedMessageException _) {
            context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
        }
    }
}
