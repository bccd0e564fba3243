// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;

/// A wrapper of a client's connection for one request whose response is subject to a quota.
///
/// It equals the wrappers of the client's other requests, so per-connection limits and state are shared by all of them.
abstract class QuotaConnection implements Connection {
    final Connection client;

    QuotaConnection(Connection client) {
        this.client = client;
    }

    @Override
    public Address remote() {
        return client.remote();
    }

    @Override
    public long spareBytes() {
        return client.spareBytes();
    }

    @Override
    public void close(String why) {
        client.close(why);
    }

    @Override
    public void requestBegan(long size) {
        client.requestBegan(size);
    }

    @Override
    public void requestEnded(long size) {
        client.requestEnded(size);
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        client.onClosed(lane, whenClosed);
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof QuotaConnection path && client.equals(path.client);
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
