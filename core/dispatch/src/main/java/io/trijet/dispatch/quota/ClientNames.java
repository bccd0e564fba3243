// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.NameRules;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The ids of remoting clients by connection, taken from their heartbeats, because requests do not carry them.
/// Thread-safe.
///
/// An address would not do as the key: connections to different ports of a node can have the same source port.
final class ClientNames {
    private final ConcurrentHashMap<Connection, String> known = new ConcurrentHashMap<>();
    private final Lane lane;

    ClientNames(Lane lane) {
        this.lane = lane;
    }

    void onHeartbeat(String id, Connection connection) {
        // Ignore an invalid id: the heartbeat will be rejected, and the id could be as large as a frame.
        if (NameRules.validateClientId(id).isPresent()) return;
        if (known.put(connection, id) == null) connection.onClosed(lane, () -> known.remove(connection));
    }

    /// Returns the id of this connection's client, or null before its first heartbeat.
    @Nullable
    String of(Connection connection) {
        return known.get(connection);
    }
}
