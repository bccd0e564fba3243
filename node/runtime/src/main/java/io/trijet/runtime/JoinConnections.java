// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Connections between a node that requests to join and the existing members: on either end, one for each other node.
/// They do not confer membership, and are separate from the member connections.
///
/// Modified on the network's loop; any thread may look one up.
final class JoinConnections {
    private final MemberAddresses addresses;
    private final MemberLimits limits;
    private final Map<NodeId, MemberLink> links = new ConcurrentSkipListMap<>();

    JoinConnections(MemberAddresses addresses, MemberLimits limits) {
        this.addresses = addresses;
        this.limits = limits;
    }

    @Nullable
    MemberLink find(NodeId peer) {
        return links.get(peer);
    }

    /// Creates links to the other configured members, and returns them for the caller to connect.
    Collection<MemberLink> begin() {
        addresses.members().forEach((node, address) -> {
            if (!node.equals(addresses.self())) links.putIfAbsent(node, new MemberLink(node, address, limits));
        });
        return List.copyOf(links.values());
    }

    /// Closes all join connections, outgoing and incoming.
    void end() {
        var ended = new ArrayList<>(links.values());
        links.clear();
        for (var link : ended) {
            var up = link.connection;
            if (up != null) up.close();
        }
    }

    /// Registers an authenticated connection, replacing any older one to the same peer. Closes it instead if there
    /// are too many peers; the limit `unproven` is reused for this.
    void established(MemberConnection connection, NodeId peer) {
        boolean isRoom = links.containsKey(peer) || links.size() < limits.unproven();
        if (!isRoom) {
            connection.close();
            return;
        }
        var link = links.computeIfAbsent(peer, _ -> new MemberLink(peer, addresses.listen(), limits));
        var old = link.connection;
        link.connection = connection;
        link.onConnected();
        if (old != null) old.close();
    }

    /// Called when a connection closes. The link to a configured member is kept so that it can reconnect; any other
    /// is removed.
    void closed(MemberConnection connection, NodeId peer) {
        var link = links.get(peer);
        if (link == null || link.connection != connection) return;
        link.connection = null;
        if (!addresses.members().containsKey(peer)) links.remove(peer);
    }
}
