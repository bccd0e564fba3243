// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.session.call.Abort;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.Caller;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import io.trijet.world.SimulatedConnection;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One connection of a version 5 client to a node's `MessagingService`, standing in for HTTP/2.
///
/// Each event is one byte on a `SimulatedConnection`, so it is delayed, ordered and lost as with TCP. As on the real
/// port, a node does not notice that a call is cancelled once it has responded.
final class GrpcLine implements SimulatedConnection.Client, SimulatedBalancer.Pinned {
    private static final MemorySegment TOKEN = MemorySegment.ofArray(new byte[1]);
    /// What the real port charges for a call with ordinary headers, without its request.
    private static final int CALL_BYTES = 700;

    /// The client's end of a call.
    interface Listener {
        /// Called for each message received on a stream.
        default void received(MessageLite message) {}

        /// Called when the call ends. `parts` is empty if the call was aborted or its connection closed.
        void ended(List<? extends MessageLite> parts);
    }

    final SimulatedMember member;

    private final SimulatedConnection connection;
    private final GrpcClientConnection atNode;
    private final ArrayDeque<Runnable> toNode = new ArrayDeque<>();
    private final ArrayDeque<Runnable> toClient = new ArrayDeque<>();
    private final Set<Exchange> atClient = new LinkedHashSet<>();
    private final Set<Exchange> served = new LinkedHashSet<>();
    private boolean isOpen = true;
    private boolean isSentAway;

    GrpcLine(SimulatedCluster cluster, NodeId client, Address from, SimulatedMember member) {
        this.member = member;
        var ends =
                new SimulatedConnection.Ends(cluster.world(), member.machine(), (_, bytes) -> run(toNode, bytes), this);
        connection = new SimulatedConnection(cluster.network(), client, from, member.lane(), ends);
        atNode = new GrpcClientConnection(
                from, false, new SendBacklog(), () -> connection.close("closed by the service"));
        member.accepted(connection);
        connection.onClosed(member.lane(), () -> {
            atNode.closed();
            List.copyOf(served).forEach(Exchange::cancelAtNode);
        });
        member.acceptedGrpc(this);
    }

    private static void run(ArrayDeque<Runnable> events, MemorySegment bytes) {
        for (long i = 0; i < bytes.byteSize() && !events.isEmpty(); i++)
            events.remove().run();
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    /// Returns true if the client would start a new call on this connection.
    boolean takesCalls() {
        return isOpen && !isSentAway;
    }

    /// Sends GOAWAY from the node. Calls that have begun continue, and the connection closes after the last.
    void sendAway() {
        atNode.markSentAway();
        push(() -> {
            isSentAway = true;
            closeIfLeft();
        });
    }

    private void closeIfLeft() {
        if (isSentAway && atClient.isEmpty()) hangUp();
    }

    /// Closes the node's end at once.
    void refuse() {
        connection.close("the node drains");
    }

    /// Starts a call, and returns an action that cancels it.
    Runnable call(Map<String, String> headers, Message request, long timeoutNanos, Listener listener) {
        return call(Method.of(request), headers, request, timeoutNanos, listener);
    }

    Runnable call(Method method, Map<String, String> headers, Message request, long timeoutNanos, Listener listener) {
        var exchange = new Exchange(method, listener);
        atClient.add(exchange);
        send(() -> member.sessions().ifPresent(service -> {
            served.add(exchange);
            var caller = Caller.of(atNode, name -> headers.getOrDefault(name, ""));
            exchange.service = service.open(exchange.method, caller, OptionalLong.of(timeoutNanos), exchange);
            exchange.hasRequest = true;
            if (served.contains(exchange)) exchange.service.request(request.toByteArray());
        }));
        return () -> {
            if (atClient.remove(exchange)) send(exchange::cancelAtNode);
        };
    }

    /// Sends the message on all open streams of its gRPC method.
    void write(Message message) {
        send(() -> {
            for (var exchange : List.copyOf(served))
                if (exchange.method == Method.of(message) && exchange.service != null)
                    exchange.service.request(message.toByteArray());
        });
    }

    /// Notifies the node that the transport has paused with unread calls, as happens when its event loop is busy.
    void reportBacklog() {
        send(() -> atNode.backlog().paused(member.machine().clock().nanos()));
    }

    /// Returns the number of calls that the client still waits for.
    int unansweredCount() {
        return atClient.size();
    }

    /// Returns the service's end of each open call, which the real port keeps reachable.
    List<CallListener> openCalls() {
        return served.stream()
                .map(exchange -> exchange.service)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the memory that the real port would have set aside for the open calls.
    long portBytes() {
        return served.stream().mapToLong(Exchange::portBytes).sum();
    }

    private void send(Runnable event) {
        toNode.add(event);
        connection.send(TOKEN);
    }

    private void push(Runnable event) {
        toClient.add(event);
        connection.push(TOKEN);
    }

    @Override
    public void hangUp() {
        connection.hangUp();
        closed();
    }

    @Override
    public void received(MemorySegment bytes) {
        run(toClient, bytes);
    }

    @Override
    public void closed() {
        isOpen = false;
        var lost = List.copyOf(atClient);
        atClient.clear();
        lost.forEach(exchange -> exchange.listener.ended(List.of()));
    }

    /// The node's end of a call.
    private final class Exchange implements Responder {
        private final Method method;
        private final Listener listener;
        private @Nullable CallListener service;
        /// Whether the service has a request that it has not released.
        private boolean hasRequest;

        Exchange(Method method, Listener listener) {
            this.method = method;
            this.listener = listener;
        }

        /// Follows `GrpcCall`, which leaves a receive, and any call whose request is in use, to the service.
        long portBytes() {
            return hasRequest || method == Method.RECEIVE_MESSAGE ? 0 : CALL_BYTES;
        }

        void cancelAtNode() {
            if (served.remove(this) && service != null) service.cancel();
        }

        @Override
        public void send(MessageLite message) {
            if (served.contains(this))
                push(() -> {
                    if (atClient.contains(this)) listener.received(message);
                });
        }

        @Override
        public void finish(List<? extends MessageLite> parts) {
            if (connection.isClosedAtServer() || !served.remove(this)) return;
            push(() -> {
                if (atClient.remove(this)) listener.ended(parts);
                closeIfLeft();
            });
        }

        @Override
        public void abort(Abort code, String why) {
            finish(List.of());
        }

        @Override
        public void readNext() {
            hasRequest = false;
        }

        @Override
        public void releaseRequest() {
            hasRequest = false;
        }
    }
}
