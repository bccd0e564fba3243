// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;

/// A client's connection for one request, whose answer concerns a quota.
///
/// Equal to that of the client's other requests: what is limited for a connection, or ends with it, is one for all.
abstract class AnswerPath implements Connection {
    final Connection client;

    AnswerPath(Connection client) {
        this.client = client;
    }

    @Override
    public Address remote() {
        return client.remote();
    }

    @Override
    public void close(String why) {
        client.close(why);
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        client.onClosed(lane, whenClosed);
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof AnswerPath path && client.equals(path.client);
    }

    @Override
    public final int hashCode() {
        return client.hashCode();
    }

    @Override
    public String toString() {
        return client.toString();
    }
}
