// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.name.Language;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// Moves remoting clients to another node without a failed request. Thread-safe.
///
/// Behind a load balancer, a client keeps its connection wherever leadership moves. So this node responds to one
/// request with `GO_AWAY` instead of executing it; Java clients from 5.3.2 on reconnect and repeat the request. They
/// give up at a second such response, so a new connection is always served. A connection is tracked from its first
/// heartbeat; tools send none and are never moved. See decision 87.
///
/// A client that has moved ignores the end of its old connection, so no pull may wait there: it would last until its
/// timeout if this node died.
public final class ClientMoves {
    /// The minimum age of a connection before its client is asked to reconnect to another node. The delay gives the
    /// load balancer time to stop sending clients back to this node.
    static final long AVOIDED_NANOS = 2_000_000_000L;

    /// The minimum age of a connection before its client is asked to reconnect just to avoid forwarding to the
    /// leader's node. It is shorter than the clients' heartbeat interval.
    static final long FORWARDING_NANOS = 20_000_000_000L;

    /// How long this node keeps a connection open after asking its client to reconnect. The client never closes the
    /// old connection itself. The delay lets its requests finish.
    static final long LINGER_NANOS = 45_000_000_000L;

    /// The producer group that every client registers, even one that only consumes.
    private static final String INNER_PRODUCER = "CLIENT_INNER_PRODUCER";

    private static final Response GO_AWAY =
            Response.reject(ResponseCode.GO_AWAY, "reconnect: another node can serve this client better");

    /// A tracked connection. `sinceNanos` is the time of its first heartbeat, and is reset whenever `hasLeft` is
    /// updated. `hasLeft` means that the client was asked to reconnect and is assumed to have done so.
    private record Known(long sinceNanos, boolean isProducer, boolean hasLeft) {}

    private final boolean isBalanced;
    private final ShardLeaders leads;
    private final BooleanSupplier yields;
    private final Environment environment;
    private final Lane lane;
    private final Map<Connection, Known> connections = new ConcurrentHashMap<>();

    /// Creates the tracker. `yields` returns whether this node is giving up all leadership.
    public ClientMoves(NodeConfig config, ShardLeaders leads, BooleanSupplier yields, Environment environment) {
        this.leads = leads;
        this.yields = yields;
        this.environment = environment;
        isBalanced = config.publicAddress().isPresent();
        lane = environment.lanes().apply(config.shards().getFirst());
    }

    /// Returns whether clients should use another node. This is false while the node leads any shard, so there is
    /// always a node that accepts clients.
    public boolean isAvoided() {
        return yields.getAsBoolean() && leads.isNoneHere();
    }

    /// Returns whether any producer may still send to this node.
    public boolean hasProducers() {
        return connections.values().stream().anyMatch(known -> known.isProducer && !known.hasLeft);
    }

    void onHeartbeat(Heartbeat heartbeat, Connection connection) {
        boolean isProducer = heartbeat.producerGroups().stream().anyMatch(group -> !group.equals(INNER_PRODUCER));
        if (connections.putIfAbsent(connection, new Known(environment.clock().nanos(), isProducer, false)) == null)
            connection.onClosed(lane, () -> connections.remove(connection));
        else
            connections.computeIfPresent(
                    connection, (_, known) -> new Known(known.sinceNanos, isProducer, known.hasLeft));
    }

    /// Responds with `GO_AWAY` and returns true if the client should move; the request must then not be executed.
    /// `shard` is the shard at whose address the request arrived.
    boolean sendsAway(Frame frame, Connection connection, int shard) {
        if (!isBalanced || frame.isOneWay()) return false;
        var known = connections.get(connection);
        if (known == null) return false;
        long now = environment.clock().nanos();
        long age = now - known.sinceNanos;
        if (age < AVOIDED_NANOS) {
            // This pull has raced with the move. The client repeats it on its new connection.
            boolean isLate = known.hasLeft && isPull(frame);
            if (isLate) connection.push(FrameCodec.encodeResponse(frame, GO_AWAY));
            return isLate;
        }
        boolean isDue = canMove(frame) && (isAvoided() || (age >= FORWARDING_NANOS && isDetour(frame, shard)));
        if (isDue) sendAway(frame, connection, new Known(now, known.isProducer, true));
        else if (known.hasLeft) connections.replace(connection, known, new Known(now, known.isProducer, false));
        return isDue;
    }

    private static boolean isPull(Frame frame) {
        return frame.code() == RequestCode.PULL_MESSAGE || frame.code() == RequestCode.LITE_PULL_MESSAGE;
    }

    private static boolean canMove(Frame frame) {
        return frame.language() == Language.JAVA && frame.replyFormat().supportsGoAway();
    }

    /// Returns whether the frame is a heartbeat for a shard whose leader is on another node. Redirecting the client
    /// is not urgent in that case, so it is done only on a heartbeat, whose failure the application would not
    /// notice.
    private boolean isDetour(Frame frame, int shard) {
        if (frame.code() != RequestCode.HEART_BEAT) return false;
        var lead = leads.of(shard);
        return lead.leader().isPresent() && !lead.isHere();
    }

    private void sendAway(Frame frame, Connection connection, Known left) {
        connections.computeIfPresent(connection, (_, _) -> left);
        environment.meter().add(BrokerMetric.CLIENTS_MOVED, 1);
        connection.push(FrameCodec.encodeResponse(frame, GO_AWAY));
        lane.post(() -> lane.at(left.sinceNanos + LINGER_NANOS, () -> {
            if (left.equals(connections.get(connection))) connection.close("the client has moved to another node");
        }));
    }
}
