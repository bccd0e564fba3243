// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.client;

import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.request.ValueConnection;

/// A version 5 client as the registry sees it. It is not a socket: it has any number of connections, and receives
/// commands on a stream if it has one. Thread-safe.
public interface SessionConnection extends ValueConnection {
    /// Asks the producer for the outcome of a transaction. The half message's bytes are the callee's.
    void check(String brokerName, StoredMessage half);

    /// The registry has dropped the client, because nothing came from it for `client-expiry`.
    void expired();
}
