// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.foreign.ForeignBrokers;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.ClusterTopics;
import io.trijet.shard.topic.FifoQueues;
import java.util.List;
import java.util.Set;

/// The broker names whose routes have no write permission, so that producers use the others (205, 327). The broker
/// itself still accepts whatever is sent to it. This also applies to registered brokers of other clusters. Keys of FIFO
/// topics move away from a closed broker name, and return when it is reopened.
///
/// Owned by the first shard's lane. Stored in the key-value table, so that it applies on every node until it is
/// reverted; in RocketMQ each name server keeps it in memory.
final class ClosedBrokers {
    /// The key-value namespace that lists the shards closed to producers. Clients cannot write to it directly.
    static final String NAMESPACE = BrokerState.CLOSED_BROKERS;

    private final StateMachine machine;
    private final StateProposals changes;
    private final ClusterTopics topics;
    private final NodeConfig config;
    private final ForeignBrokers foreign;

    ClosedBrokers(
            NodeConfig config,
            StateMachine machine,
            StateProposals changes,
            ClusterTopics topics,
            ForeignBrokers foreign) {
        this.machine = machine;
        this.changes = changes;
        this.topics = topics;
        this.config = config;
        this.foreign = foreign;
    }

    Set<String> names() {
        return machine.state().keyValues(NAMESPACE).keySet();
    }

    /// Closes a shard to producers. Rejects closing the last open one, which would stop all sends.
    void wipe(CatalogRequest.WipeWritePermission request, Exchange exchange) {
        var broker = request.brokerName();
        var brokers = config.shards();
        boolean isLast = brokers.contains(broker)
                && brokers.stream().allMatch(name -> name.equals(broker) || names().contains(name));
        if (isLast) {
            exchange.reject(
                    ResponseCode.NO_PERMISSION,
                    "broker name " + broker
                            + " is the only one that producers can send to. To stop a node, first transfer"
                            + " its leadership: trijet node drain NODE; to close a topic: updateTopicPerm");
            return;
        }
        change(broker, "wipeTopicCount", new StateChange.KeyValuePut(NAMESPACE, broker, "closed"), exchange);
    }

    void add(CatalogRequest.AddWritePermission request, Exchange exchange) {
        var broker = request.brokerName();
        change(broker, "addTopicCount", new StateChange.KeyValueDeleted(NAMESPACE, broker), exchange);
    }

    /// Applies the change, and responds with the number of topics on the shard, which is 0 for an unknown one.
    private void change(String broker, String countName, StateChange change, Exchange exchange) {
        boolean isOwn = config.shards().contains(broker);
        boolean isKnown = isOwn || foreign.names().contains(broker) || names().contains(broker);
        int count = isOwn ? topics.of(broker).all().size() : foreign.topicCount(broker);
        var answer = Response.ok(Fields.of(countName, Integer.toString(count)));
        if (isKnown)
            changes.propose(new FifoQueues(config, machine.state()).guarded(List.of(change)), exchange, answer);
        else exchange.answer(answer);
    }
}
