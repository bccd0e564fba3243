// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.environment.Lane;

/// Represents a client of another member, which forwarded one of its requests.
public interface RemoteClientConnection extends Connection {
    /// Notifies the forwarding member that the request was not and will not be executed here.
    void giveBack();

    /// Runs the task on the lane once it is known that the client gets no response to this pop, even if one was sent.
    void onUndelivered(Lane lane, Runnable task);
}
