// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.feature.Feature;
import io.trijet.broker.group.ClientPushes.Recipient;
import io.trijet.broker.transaction.ProducerCheckRelay;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Push;
import io.trijet.protocol.access.RequiredAccess;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Asks one producer of a group for the outcome of its transaction: a producer connected to this node, or else one on
/// another node, to which the half message is sent. Teams may share the name of a group, so only its members that may
/// publish to the topic are asked. The node that delivers a check verifies that again.
///
/// Owned by the first shard's lane. Never retries. A member of an earlier version does not listen on this channel.
public final class ProducerChecks implements Feature {
    /// No group can have this name.
    static final String CHANNEL = "transaction checks";

    /// A member of a producer group, and a node to which it is connected.
    private record Member(NodeId node, Client client) {}

    private final ClientRegistry registry;
    private final RemoteClients far;
    private final ClientPushes pushes;
    private final PushPermissions permissions;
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
        permissions = pushes.permissions();
        network = context.environment().network();
    }

    @Override
    public void start() {
        queries.listen(this::ask);
        network.onReceive(CHANNEL, context.lane(), this::received);
    }

    @Override
    public void everySecond() {
        var byGroup = new HashMap<String, List<Member>>();
        for (var group : registry.producerGroups()) byGroup.put(group, members(group));
        for (var group : far.producerGroups()) byGroup.computeIfAbsent(group, this::members);
        queries.connected(
                half -> isAnswerable(half, byGroup.getOrDefault(ProducerCheckRelay.groupOf(half), List.of())));
    }

    private List<Member> members(String group) {
        var members = new ArrayList<Member>();
        for (var connection : registry.producersOf(group))
            members.add(new Member(context.config().self(), Objects.requireNonNull(registry.client(connection))));
        far.forEachProducer(group, (node, client) -> members.add(new Member(node, client)));
        return members;
    }

    /// Whether a permitted member is known to answer. For a version 5 client that is only known of the sender: its
    /// group is all producers of its topic, and the others may have no checker. Any thread.
    private boolean isAnswerable(StoredMessage half, List<Member> members) {
        var sender = half.properties().get(PropertyNames.SENDER);
        var needed = PushPermissions.toDecide(half);
        return members.stream()
                .map(Member::client)
                .filter(client -> sender.isEmpty() || client.id().equals(sender.get()))
                .anyMatch(client -> permissions.permits(client, needed));
    }

    private void ask(StoredMessage half) {
        var members = members(ProducerCheckRelay.groupOf(half));
        var needed = PushPermissions.toDecide(half);
        // A check that does not count keeps its number, so the sender's turn would never come.
        boolean prefersSender = isSendersTurn(half) || !isAnswerable(half, members);
        var nodes = prefersSender ? nodesToAsk(senders(half, members, Member::client), needed) : List.<NodeId>of();
        if (nodes.isEmpty()) nodes = nodesToAsk(members, needed);
        if (nodes.isEmpty() || nodes.contains(context.config().self())) askHere(half);
        else
            network.send(nodes.get(nextTurn(nodes.size())), CHANNEL, half.encodeAs(half.toDraft()), MemorySegment.NULL);
    }

    /// The nodes of the permitted members. Without any, the nodes that do not report their clients' users: during an
    /// upgrade the only producer may be there, and its transaction must still be decided.
    private List<NodeId> nodesToAsk(List<Member> members, List<RequiredAccess> needed) {
        var permitted = new LinkedHashSet<NodeId>();
        var deniedIds = new HashSet<String>();
        for (var member : members) {
            if (permitted.contains(member.node) || permissions.isUnverified(member.client)) continue;
            if (permissions.permits(member.client, needed)) permitted.add(member.node);
            else deniedIds.add(member.client.id());
        }
        if (!permitted.isEmpty()) return List.copyOf(permitted);
        return members.stream()
                .filter(member -> !deniedIds.contains(member.client.id()))
                .map(Member::node)
                .distinct()
                .toList();
    }

    /// The version 5 client that sent it gets the first check and every second one: the other producers of its topic
    /// may have no checker. They get the rest, in case the sender is stuck.
    private static boolean isSendersTurn(StoredMessage half) {
        return half.properties()
                .get(PropertyNames.TRANSACTION_CHECK_TIMES)
                .orElse("1")
                .matches("[0-9]*[13579]");
    }

    private static <T> List<T> senders(StoredMessage half, List<T> producers, Function<T, Client> client) {
        var sender = half.properties().get(PropertyNames.SENDER);
        if (sender.isEmpty()) return List.of();
        return producers.stream()
                .filter(each -> client.apply(each).id().equals(sender.get()))
                .toList();
    }

    private void askHere(StoredMessage half) {
        var permitted = pushes.permitted(
                registry.producersOf(ProducerCheckRelay.groupOf(half)), PushPermissions.toDecide(half));
        var senders = senders(half, permitted, Recipient::client);
        var producers = isSendersTurn(half) && !senders.isEmpty() ? senders : permitted;
        if (producers.isEmpty()) context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        else push(half, producers.get(nextTurn(producers.size())));
    }

    private void push(StoredMessage half, Recipient producer) {
        var real = HalfMessages.real(half);
        var bytes = half.encodeAs(real);
        var brokerName = context.config().shards().get(MessageWriter.shardNumber(half.physicalOffset()));
        if (producer.connection() instanceof SessionConnection session)
            session.check(brokerName, MessageCodec.decode(bytes, 0));
        else pushes.report(producer, Push.checkTransaction(brokerName, half, real.topic(), bytes));
    }

    private int nextTurn(int count) {
        turn = turn == Integer.MAX_VALUE ? 0 : turn + 1;
        return turn % count;
    }

    private void received(NodeId from, MemorySegment message) {
        try {
            var half = MessageCodec.decode(HeapBytes.copyOf(message), 0);
            int shard = MessageWriter.shardNumber(half.physicalOffset());
            if (shard < context.config().shards().size()) askHere(half);
            else context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        } catch (MalformedMessageException _) {
            context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
        }
    }
}
