// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Response;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;

/// A `RemotingClient` with this process's user and TLS. Owned by one thread.
public final class WireClient implements Closeable {
    private final RemotingClient client;

    private WireClient(RemotingClient client) {
        this.client = client;
    }

    /// `patience` is for connecting, and then for each answer.
    public static WireClient connect(Address address, Duration patience) throws IOException {
        return new WireClient(RemotingClient.connect(address, patience, OwnCredentials.identity()));
    }

    public Address address() {
        return client.address();
    }

    public Frame ask(int code, Fields fields) throws IOException {
        return ask(code, fields, Response.NO_BODY);
    }

    /// The answer to this request; what the broker asks of us meanwhile is passed over.
    public Frame ask(int code, Fields fields, MemorySegment body) throws IOException {
        return client.ask(code, fields, body);
    }

    /// A request as it goes over the wire.
    public static byte[] request(int code, int opaque, Fields fields, MemorySegment body) {
        return RemotingClient.request(code, opaque, fields, body, OwnCredentials.identity());
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
