// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.shard.request.Exchange;
import java.util.List;

/// The shards to which a request about topics or subscription groups applies: the one that it names, or all shards if
/// it names none, as requests between nodes do.
public record BrokerScope(List<String> names, boolean isAll) {
    /// The header field that holds a request's target broker name (RocketMQ: `RpcRequestHeader`).
    private static final String FIELD = "bname";

    /// Returns the scope of a request. `brokers` lists all broker names of the cluster.
    public static BrokerScope of(Exchange exchange, List<String> brokers) {
        int number = exchange.request().fields().indexOf(FIELD, brokers);
        return number < 0 || brokers.size() == 1
                ? new BrokerScope(brokers, true)
                : new BrokerScope(List.of(brokers.get(number)), false);
    }

    /// Returns the scope of a request to the controller; `state` is the first shard's. A shard that is still being
    /// added is in scope only if the request names it, and then no other shard is.
    public static BrokerScope of(Exchange exchange, NodeConfig config, BrokerState state) {
        var logged = state.nodes(config.clusterId());
        var open = config.added().openAfter(logged);
        var name = exchange.request().fields().get(FIELD);
        for (var added : logged.added())
            if (added.name().equals(name)) return new BrokerScope(List.of(added.name()), false);
        return of(exchange, open);
    }

    /// Returns the topic and group metadata of the shard in scope, or of the whole cluster if several shards are in
    /// scope.
    public Catalog view(Catalog catalog) {
        return names.size() == 1 ? catalog.of(names.getFirst()) : catalog;
    }

    /// Returns whether the broker name is in scope.
    public boolean contains(String broker) {
        return names.contains(broker);
    }

    /// Returns the shards from which to delete a topic or group: the explicitly selected ones, or else all. Even a
    /// shard that has no config for the topic or group may still hold its consumer offsets.
    public static BrokerScope ofDeletion(BrokerSelection selection, List<String> brokers) {
        return selection instanceof BrokerSelection.Named(var names)
                ? new BrokerScope(names, names.containsAll(brokers))
                : new BrokerScope(brokers, true);
    }

    public BrokerSelection selection() {
        return isAll ? BrokerSelection.ALL : new BrokerSelection.Named(names);
    }
}
