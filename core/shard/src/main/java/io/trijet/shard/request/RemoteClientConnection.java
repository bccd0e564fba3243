// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;

/// Represents a client of another member, which forwarded one of its requests.
public interface RemoteClientConnection extends Connection {
    /// Notifies the forwarding member that the request was not and will not be executed here.
    void giveBack();
}
