// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientLocation;
import io.trijet.dispatch.client.ClusterClients;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.transaction.HalfMessages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Publishes the cluster's producers, as they were at most a second ago, to the lanes of all shards.
///
/// Written by the first shard's lane; any thread may read. Producers are numbered from 1 in the order in which this
/// node learned of them, and one that returns gets a new number.
public final class ProducerRoster {
    /// The producers that may receive the transaction check for a half message. `ids` maps each producer's serial
    /// number to its client id. `sender` is the number of the RocketMQ 5 client that sent the message, if it is
    /// among them.
    ///
    /// `isAnswerable` is true if some candidate is known to handle checks. With RocketMQ 5 clients this is known
    /// only of the sender, because the topic's other producers may have no transaction checker.
    public record Candidates(NavigableMap<Long, String> ids, OptionalLong sender, boolean isAnswerable) {}

    private record Producer(long number, Client client) {}

    private final PushPermissions permissions;
    private volatile Map<String, List<Producer>> byGroup = Map.of();
    private volatile boolean isComplete;
    private long lastNumber;

    public ProducerRoster(PushPermissions permissions) {
        this.permissions = permissions;
    }

    void refresh(ClusterClients clients, boolean knowsAllNodes) {
        var refreshed = new HashMap<String, List<Producer>>();
        for (var group : clients.producerGroups()) {
            var numbers = new HashMap<String, Long>();
            for (var known : byGroup.getOrDefault(group, List.of())) numbers.put(known.client.id(), known.number);
            var producers = clients.locateProducers(group)
                    .map(ClientLocation::client)
                    .map(client -> new Producer(numbers.computeIfAbsent(client.id(), _ -> ++lastNumber), client));
            refreshed.put(group, producers.toList());
        }
        byGroup = refreshed;
        isComplete = knowsAllNodes;
    }

    /// Returns false while the producers of some live node may be missing from the roster.
    public boolean isComplete() {
        return isComplete;
    }

    /// Returns the members of the message's producer group that may publish to its topic. Other members are
    /// excluded because different teams may use the same group name.
    public Candidates candidates(StoredMessage half) {
        var members = byGroup.getOrDefault(HalfMessages.producerGroup(half), List.of());
        var needed = PushPermissions.toDecide(HalfMessages.realTopic(half));
        var senderId = half.properties().get(PropertyNames.SENDER);
        var registered = members.stream().filter(each -> senderId.equals(Optional.of(each.client.id())));
        var senders = permissions.candidates(registered.toList(), Producer::client, needed);
        var all = permissions.candidates(members, Producer::client, needed);

        var ids = new TreeMap<Long, String>();
        Stream.concat(senders.stream(), all.stream()).forEach(each -> ids.put(each.number, each.client.id()));
        var answering = senderId.isEmpty() ? all : senders;
        return new Candidates(
                ids,
                senders.stream().mapToLong(Producer::number).findFirst(),
                answering.stream().anyMatch(each -> !permissions.isUnverified(each.client)));
    }
}
