// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.NameRules;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The ids of remoting clients by address, taken from their heartbeats, because requests do not carry them.
/// Thread-safe.
final class ClientNames {
    private record Named(String id, Connection connection) {}

    private final ConcurrentHashMap<Address, Named> known = new ConcurrentHashMap<>();
    private final Lane lane;

    ClientNames(Lane lane) {
        this.lane = lane;
    }

    void onHeartbeat(String id, Connection connection) {
        // Ignore an invalid id: the heartbeat will be rejected, and the id could be as large as a frame.
        if (NameRules.validateClientId(id).isPresent()) return;
        var address = connection.remote();
        var before = known.put(address, new Named(id, connection));
        if (before == null || !before.connection.equals(connection))
            connection.onClosed(lane, () -> forget(address, connection));
    }

    /// Removes the entry of a closed connection, unless another connection has reused its address.
    private void forget(Address address, Connection connection) {
        known.computeIfPresent(address, (_, named) -> named.connection.equals(connection) ? null : named);
    }

    /// Returns the id of the client at this address, or null before its first heartbeat.
    @Nullable
    String at(Address address) {
        var named = known.get(address);
        return named == null ? null : named.id;
    }
}
