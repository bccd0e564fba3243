// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientRegistry;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Push;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.RequiredAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends requests to this node's remoting clients and receives the responses. A request goes only to a
/// `Recipient`, so none can bypass `PushPermissions`. The exception is a request about a consumer group to a
/// connection that has just been authorized to consume for that group.
///
/// Owned by the shard's lane. The callback is called once: with the response, or with empty on a timeout.
public final class ClientPushes {
    /// The maximum number of requests that await a response.
    static final Tunable MAX_WAITING = new Tunable("ClientPushes.MAX_WAITING", 10_000, 1);
    /// The estimated heap size of a request that is relayed to a client, excluding the relayed bytes.
    private static final int REQUEST_BYTES = 1000;

    static final Response BUSY = Response.reject(
            ResponseCode.SYSTEM_BUSY, "too many requests to clients are waiting for responses; try again");
    static final Response LATE =
            Response.reject(ResponseCode.CONSUME_MSG_TIMEOUT, "the consumer did not respond in time");

    /// A registered client that is authorized to receive a particular push.
    static final class Recipient {
        private final Connection connection;
        private final Client client;

        private Recipient(Connection connection, Client client) {
            this.connection = connection;
            this.client = client;
        }

        Connection connection() {
            return connection;
        }

        Client client() {
            return client;
        }
    }

    private record PendingPush(
            Connection connection, Lane.Timer timer, long bytes, Consumer<Optional<Response>> whenKnown) {}

    private final Clock clock;
    private final Lane lane;
    private final ClientRegistry registry;
    private final PushPermissions permissions;
    private final MemoryAccount memory;
    private final Map<Integer, PendingPush> waiting = new HashMap<>();
    private final int maxWaiting;
    private int lastOpaque;

    public ClientPushes(
            Clock clock,
            Lane lane,
            ClientRegistry registry,
            PushPermissions permissions,
            MemoryAccount memory,
            Tuning tuning) {
        maxWaiting = tuning.get(MAX_WAITING);
        this.memory = memory;
        this.clock = clock;
        this.lane = lane;
        this.registry = registry;
        this.permissions = permissions;
    }

    PushPermissions permissions() {
        return permissions;
    }

    /// Returns the registered connections that have the needed permissions.
    List<Recipient> permitted(List<Connection> registered, List<RequiredAccess> needed) {
        return registered.stream()
                .map(connection -> new Recipient(connection, clientOf(connection)))
                .filter(recipient -> permissions.permits(recipient.client, needed))
                .toList();
    }

    private Client clientOf(Connection registered) {
        return Objects.requireNonNull(registry.client(registered));
    }

    /// Sends a one-way request.
    void sendOneWay(Recipient recipient, Push push) {
        sendOneWayToSender(recipient.connection, push);
    }

    /// Sends a one-way request to a connection that need not be registered. It must reveal only what that connection
    /// has sent.
    void sendOneWayToSender(Connection connection, Push push) {
        assert push.isOneWay() : "push " + push.code() + " expects a response";
        connection.push(FrameCodec.encodePush(push, ++lastOpaque));
    }

    /// Sends a request. The response's bytes are valid only during `whenKnown`. Returns false without sending if
    /// too many requests are pending.
    boolean request(Recipient recipient, Push push, long timeoutNanos, Consumer<Optional<Response>> whenKnown) {
        return requestOfSender(recipient.connection, push, timeoutNanos, whenKnown);
    }

    /// Sends a request like `request`, under the condition of `sendOneWayToSender`.
    boolean requestOfSender(
            Connection connection, Push push, long timeoutNanos, Consumer<Optional<Response>> whenKnown) {
        if (waiting.size() >= maxWaiting) return false;
        int opaque = ++lastOpaque;
        var frame = FrameCodec.encodePush(push, opaque);
        long bytes = REQUEST_BYTES + frame.byteSize();
        if (!memory.admits(bytes)) return false;
        memory.reserve(bytes);
        var timer = lane.at(clock.nanos() + timeoutNanos, () -> {
            if (waiting.remove(opaque) == null) return;
            memory.release(bytes);
            whenKnown.accept(Optional.empty());
        });
        waiting.put(opaque, new PendingPush(connection, timer, bytes, whenKnown));
        connection.push(frame);
        return true;
    }

    /// Handles a response. Ignores it unless it arrives on the connection on which the request was sent.
    void handleResponse(Frame answer, Connection connection) {
        var query = waiting.get(answer.opaque());
        if (query == null || !query.connection.equals(connection)) return;
        waiting.remove(answer.opaque());
        query.timer.cancel();
        memory.release(query.bytes);
        query.whenKnown.accept(Optional.of(Response.of(answer)));
    }
}
