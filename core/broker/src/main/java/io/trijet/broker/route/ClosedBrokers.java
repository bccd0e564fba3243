// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.route;

import io.trijet.broker.foreign.ForeignBrokers;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.config.NodeConfig;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.ClusterTopics;
import io.trijet.shard.topic.FifoQueues;
import java.util.List;
import java.util.Set;

/// Broker names whose routes have no write permission, so that producers use the others (205, 327). The broker
/// itself goes on taking what comes. Brokers of other clusters that are registered here count, too. Keys of FIFO
/// topics leave a closed broker name, and return when it is opened.
///
/// Owned by the first shard's lane. Kept as key values, so that it holds on every node until it is taken back:
/// in RocketMQ each name server has it in its memory.
final class ClosedBrokers {
    /// The namespace of key values that clients do not change.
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

    /// Never the last one: nobody could send any more.
    void wipe(CatalogRequest.WipeWritePermission request, Exchange exchange) {
        var broker = request.brokerName();
        var brokers = config.shards();
        boolean isLast = brokers.contains(broker)
                && brokers.stream().allMatch(name -> name.equals(broker) || names().contains(name));
        if (isLast) {
            exchange.refuse(
                    ResponseCode.NO_PERMISSION,
                    "producers have no other broker name than " + broker + " to send to. To stop a node, let others"
                            + " take over from it first: trijet node drain NODE; to close a topic: updateTopicPerm");
            return;
        }
        change(broker, "wipeTopicCount", new StateChange.KeyValuePut(NAMESPACE, broker, "closed"), exchange);
    }

    void add(CatalogRequest.AddWritePermission request, Exchange exchange) {
        var broker = request.brokerName();
        change(broker, "addTopicCount", new StateChange.KeyValueDeleted(NAMESPACE, broker), exchange);
    }

    /// Told is how many topics the broker name has; none for one that is not known.
    private void change(String broker, String countName, StateChange change, Exchange exchange) {
        boolean isOwn = config.shards().contains(broker);
        boolean isKnown = isOwn || foreign.names().contains(broker) || names().contains(broker);
        int count = isOwn ? topics.of(broker).all().size() : foreign.topicCount(broker);
        var answer = Response.ok(Fields.of(countName, Integer.toString(count)));
        if (isKnown) changes.make(new FifoQueues(config, machine.state()).guarded(List.of(change)), exchange, answer);
        else exchange.answer(answer);
    }
}
