// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ServerTransportFilter;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 connection of a gRPC client, for state that outlives a call and must know when the connection closes.
/// Any thread.
final class GrpcConnection {
    private static final Attributes.Key<GrpcConnection> ATTRIBUTE = Attributes.Key.create("connection");
    /// Calls that are made inside this process share a connection that never closes.
    private static final Context.Key<GrpcConnection> KEY = Context.keyWithDefault("connection", new GrpcConnection());

    private volatile boolean isClosed;

    boolean isClosed() {
        return isClosed;
    }

    void closed() {
        isClosed = true;
    }

    /// The context of a call on this connection.
    Context in(Context call) {
        return call.withValue(KEY, this);
    }

    static GrpcConnection of(Context call) {
        return KEY.get(call);
    }

    static GrpcConnection of(Attributes transport) {
        @Nullable GrpcConnection connection = transport.get(ATTRIBUTE);
        if (connection == null) throw new AssertionError("the filter is not installed");
        return connection;
    }

    /// Gives each connection of a server its object.
    static ServerTransportFilter filter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes transport) {
                return transport.toBuilder()
                        .set(ATTRIBUTE, new GrpcConnection())
                        .build();
            }

            // A connection that closes during its handshake has no attributes.
            @Override
            public void transportTerminated(@Nullable Attributes transport) {
                if (transport != null) of(transport).closed();
            }
        };
    }
}
