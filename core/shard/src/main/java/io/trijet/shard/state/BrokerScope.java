// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.shard.request.Exchange;
import java.util.List;

/// The shards to which a request about topics or subscription groups applies: the one that it names, or all shards if
/// it names none, as requests between nodes do.
public record BrokerScope(List<String> names, boolean isAll) {
    /// The field with the broker name that a request was asked of (RocketMQ: `RpcRequestHeader`).
    private static final String FIELD = "bname";

    /// `brokers` are all of the cluster.
    public static BrokerScope of(Exchange exchange, List<String> brokers) {
        int number = exchange.request().fields().indexOf(FIELD, brokers);
        return number < 0 || brokers.size() == 1
                ? new BrokerScope(brokers, true)
                : new BrokerScope(List.of(brokers.get(number)), false);
    }

    /// The catalog as it is there: as a whole if all broker names are meant.
    public Catalog view(Catalog catalog) {
        return names.size() == 1 ? catalog.of(names.getFirst()) : catalog;
    }

    /// Whether this broker name is among them.
    public boolean contains(String broker) {
        return names.contains(broker);
    }
}
