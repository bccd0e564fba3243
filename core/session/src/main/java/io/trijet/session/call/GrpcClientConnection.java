// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Address;
import io.trijet.shard.request.CloseListeners;

/// One network connection of a version 5 client, for state that outlives a call. Thread-safe.
public final class GrpcClientConnection {
    private final Address remote;
    private final boolean isTls;
    private final SendBacklog backlog;
    private final Runnable closeTransport;
    private final CloseListeners closings = new CloseListeners();
    private volatile boolean isSentAway;

    /// Creates a connection without a transport.
    public GrpcClientConnection(Address remote, boolean isTls) {
        this(remote, isTls, new SendBacklog(), () -> {});
    }

    /// Creates a connection. `closeTransport` must be thread-safe.
    public GrpcClientConnection(Address remote, boolean isTls, SendBacklog backlog, Runnable closeTransport) {
        this.closeTransport = closeTransport;
        this.backlog = backlog;
        this.remote = remote;
        this.isTls = isTls;
    }

    public Address remote() {
        return remote;
    }

    public boolean isTls() {
        return isTls;
    }

    /// Returns the connection's send backlog, which only the transport's thread may use.
    public SendBacklog backlog() {
        return backlog;
    }

    public boolean isClosed() {
        return closings.hasEnded();
    }

    /// Returns whether the connection has closed in a way that may have lost responses.
    public boolean isBroken() {
        return isClosed() && !isSentAway;
    }

    /// Called by the transport when it asks the client to use another connection (GOAWAY). The client then finishes
    /// its calls on this one.
    public void markSentAway() {
        isSentAway = true;
    }

    /// Makes the transport close the connection, which fails the calls in flight.
    public void close() {
        closeTransport.run();
    }

    /// Called by the transport when the connection has closed.
    public void closed() {
        closings.end();
    }

    CloseListeners closings() {
        return closings;
    }
}
