// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.foreign.ForeignBrokers;
import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.dispatch.route.KnownLeaders;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// Builds topic routes from this node's view of the cluster. A shard's leader has id 0 and every other node its number
/// + 1; a node that is DOWN is omitted, unless another member reports it as the leader. Broker names and queue counts
/// are those of the topic and never depend on which nodes are alive. If there is a public address, routes name only
/// that, even while there is no leader: any node accepts a request and holds it until there is one.
///
/// Owned by the first shard's lane.
final class BrokerRoutes {
    private final NodeConfig config;
    private final KnownLeaders leaders;
    private final ClientAddresses clients;
    private final ForeignBrokers foreign;

    BrokerRoutes(NodeConfig config, KnownLeaders leaders, ClientAddresses clients, ForeignBrokers foreign) {
        this.config = config;
        this.leaders = leaders;
        this.clients = clients;
        this.foreign = foreign;
    }

    /// Returns the addresses of all broker names. If `ofNodes` is set, returns the nodes' own addresses even if
    /// there is a public address.
    List<BrokerAddresses> brokers(boolean ofNodes) {
        return brokers(config.shards(), ofNodes ? this::nodeAddresses : this::addresses);
    }

    private List<BrokerAddresses> brokers(Collection<String> names, IntFunction<SortedMap<Long, String>> addresses) {
        var brokers = new ArrayList<BrokerAddresses>();
        for (var name : names) {
            int number = config.shardNumber(name);
            if (!config.added().isComing(number))
                brokers.add(new BrokerAddresses(config.cluster(), name, addresses.apply(number)));
        }
        return brokers;
    }

    /// Builds a topic's route from its configuration on each shard (`onEach`) and its queues in other clusters
    /// (`elsewhere`). Shards that are `closed`, or not yet open to producers, are read-only. `order` is the
    /// operator's `orderTopicConf`, if any.
    TopicRoute of(
            SequencedMap<String, TopicConfig> onEach,
            List<QueueCounts> elsewhere,
            Set<String> closed,
            Optional<String> order) {
        var queues = new ArrayList<QueueCounts>();
        onEach.forEach((broker, topic) -> {
            if (!config.added().isComing(config.shardNumber(broker))) queues.add(QueueCounts.of(broker, topic));
        });
        queues.addAll(elsewhere);
        var readable = config.nodes().list().shards(AddedShard.Stage.READABLE);
        queues.replaceAll(counts -> closed.contains(counts.brokerName()) || readable.contains(counts.brokerName())
                ? counts.without(Permission.WRITE)
                : counts);
        var brokers = new ArrayList<>(brokers(onEach.keySet(), this::addresses));
        brokers.addAll(foreign.addresses(elsewhere));
        return new TopicRoute(brokers, queues, order.filter(conf -> OrderedQueues.fits(conf, queues)));
    }

    /// Builds the route of a FIFO topic from its queues in this cluster (`own`) and in others (`elsewhere`). The
    /// route keeps the queues of a leaderless shard, so that producers do not remap their keys.
    TopicRoute ofFifo(List<QueueCounts> own, List<QueueCounts> elsewhere, Set<String> closed, Optional<String> order) {
        var queues = new ArrayList<>(own);
        for (var counts : elsewhere)
            queues.add(closed.contains(counts.brokerName()) ? counts.without(Permission.WRITE) : counts);
        var brokers = new ArrayList<>(
                brokers(own.stream().map(QueueCounts::brokerName).toList(), this::addresses));
        brokers.addAll(foreign.addresses(elsewhere));
        var ordered = order.filter(conf -> OrderedQueues.fits(conf, queues))
                .or(() -> OrderedQueues.whileLeaderless(queues, brokers));
        return new TopicRoute(brokers, queues, ordered);
    }

    /// Returns the time until which a route request should wait for unknown shard leaders, or empty if it need not
    /// wait.
    OptionalLong settledNanos(long holdNanos) {
        var settled = OptionalLong.empty();
        if (config.publicAddress().isPresent()) return settled;
        for (int number = 0; number < config.shards().size(); number++) {
            var end = leaders.settledNanos(number, holdNanos);
            if (end.isEmpty() || config.added().isComing(number)) continue;
            if (settled.isEmpty() || end.getAsLong() - settled.getAsLong() > 0) settled = end;
        }
        return settled;
    }

    /// Returns whether a route with these broker names would omit a known leader, whose port is not known yet.
    boolean lacksLeaderAddress(Collection<String> names) {
        if (config.publicAddress().isPresent()) return false;
        for (var name : names) {
            int number = config.shardNumber(name);
            if (config.added().isComing(number)) continue;
            var leader = leaders.of(number);
            if (leader.isPresent() && !clients.isKnown(leader.get(), number)) return true;
        }
        return false;
    }

    private SortedMap<Long, String> addresses(int number) {
        var one = config.publicAddress();
        return one.isEmpty()
                ? nodeAddresses(number)
                : new TreeMap<>(Map.of(0L, one.get().of(number).toString()));
    }

    private SortedMap<Long, String> nodeAddresses(int number) {
        var leader = leaders.of(number);
        var addresses = new TreeMap<Long, String>();
        for (var member : config.members()) {
            boolean leads = leader.equals(Optional.of(member.node()));
            boolean isThere = config.nodes().hasReplica(number, member.node())
                    && leaders.isReachable(member.node())
                    && leaders.hasOpened(member.node(), number);
            if ((!leads && !isThere) || !clients.isKnown(member.node(), number)) continue;
            long id = leads ? 0 : config.numberOf(member.node()) + 1;
            addresses.put(id, clients.of(member.node(), number).toString());
        }
        return addresses;
    }
}
