// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.shard.state.BrokerState;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes the registration of one broker name from its node's current state. Owned by one thread.
final class RegistrationSource {
    private static final int HIGHEST_PORT = 65_535;

    private final NodeConfig config;
    private final BrokerNode node;
    private final String broker;
    private final RegisteredTopics topics;

    RegistrationSource(NodeConfig config, BrokerNode node, String broker) {
        this.config = config;
        this.node = node;
        this.broker = broker;
        topics = new RegisteredTopics(config, broker, node.catalog());
    }

    String broker() {
        return broker;
    }

    /// Returns the current registration; empty while the node is starting, and after it was drained.
    Optional<BrokerRegistration> now() {
        var view = node.view();
        int number = config.shardNumber(broker);
        if (view.drained() || view.shards().size() <= number) return Optional.empty();
        var replication = view.shards().get(number).replication();
        boolean leads = replication.leader().equals(Optional.of(config.self()));
        boolean isClosed = view.shards()
                .getFirst()
                .state()
                .keyValues(BrokerState.CLOSED_BROKERS)
                .containsKey(broker);
        boolean isForConsumers =
                node.nodeList().shards(AddedShard.Stage.READABLE).contains(broker);
        return Optional.of(new BrokerRegistration(
                config.cluster(),
                broker,
                node.requests().addressOf(config.self(), broker),
                leads ? 0 : config.numberOf(config.self()) + 1,
                replication.leadership().term(),
                topics.of(node.catalog(), isClosed || isForConsumers)));
    }

    /// Returns the client addresses under which this cluster's members may have registered this shard. A member may
    /// not have advertised its address yet, so the result also includes a guess for each, which assumes the same
    /// port layout as on this node.
    Set<String> ownAddresses() {
        return config.members().stream()
                .map(NodeConfig.Member::node)
                .flatMap(member -> Stream.of(node.requests().addressOf(member, broker), usualAddress(member)))
                .map(Address::toString)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Address usualAddress(NodeId member) {
        int distance = node.requests().addressOf(config.self(), broker).port()
                - config.own().broker().port();
        var first = config.member(member).broker();
        int port = first.port() + distance;
        return port > 0 && port <= HIGHEST_PORT ? new Address(first.host(), port) : first;
    }
}
