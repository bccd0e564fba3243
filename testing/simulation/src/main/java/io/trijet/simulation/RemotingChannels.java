// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.world.SimulatedConnection;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// A remoting client's connections to the load balancer or the nodes, one per shard, and its pending requests
/// (RocketMQ: `NettyRemotingClient`). Owned by the simulator's thread.
///
/// Responses are matched by their opaque alone, on whichever connection they arrive. The end of a connection fails its
/// requests only if the client notices it; the others wait for their timeouts.
final class RemotingChannels {
    /// The client looks for asynchronous requests that have timed out once a second, and grants them another second.
    private static final long ASYNC_GRACE_NANOS = 2 * RunPlan.SECOND;

    /// How often a proxy tries to reach a node for a connection that it has accepted.
    private static final long REDISPATCH_NANOS = 100 * RunPlan.MILLI;

    interface Listener {
        /// Called for each request of a broker. Returns the response, if there is one.
        Optional<Response> asked(String shard, Frame request);

        void connected(String shard);

        /// Called when the client follows a `GO_AWAY` of this node.
        void sentAway(SimulatedMember node);
    }

    private record Pending(Channel channel, Lane.Timer timeout, Consumer<Optional<Frame>> then) {}

    private final SimulatedCluster cluster;
    private final World world;
    private final NodeId machine;
    private final RemotingLibrary library;
    private final NodeSelector nodes;
    private final UnaryOperator<Frame> signer;
    private final Listener listener;
    private final RandomGenerator chance;
    private final Map<String, Channel> current = new HashMap<>();
    private final List<Channel> open = new ArrayList<>();
    private final Map<Integer, Pending> pending = new TreeMap<>();
    private int opaque;

    RemotingChannels(
            SimulatedCluster cluster,
            NodeId machine,
            String clientId,
            RemotingLibrary library,
            NodeSelector nodes,
            Listener listener) {
        this.cluster = cluster;
        this.machine = machine;
        this.library = library;
        this.nodes = nodes;
        signer = SimulatedUsers.signer(SimulatedUsers.ADMIN, cluster.plan());
        this.listener = listener;
        world = cluster.world();
        chance = world.random("channels of " + clientId);
    }

    /// Sends a request for which a thread waits. A timeout usually closes the connection. `then` receives empty on
    /// failure.
    void call(String shard, SimulatedClient.RequestSpec request, Consumer<Optional<Frame>> then) {
        var channel = channel(shard);
        invoke(channel, request, world.nanos() + request.timeoutNanos(), channel::timedOut, then);
    }

    /// Sends an asynchronous request, such as a pull. A timeout leaves the connection open.
    void poll(String shard, SimulatedClient.RequestSpec request, Consumer<Optional<Frame>> then) {
        invoke(channel(shard), request, world.nanos() + request.timeoutNanos() + ASYNC_GRACE_NANOS, () -> {}, then);
    }

    void sendOneWay(String shard, SimulatedClient.RequestSpec request) {
        channel(shard).write(request, ++opaque, Frame.ONE_WAY);
    }

    /// Closes all connections, as the end of the process does. No pending request is completed.
    void closeAll() {
        pending.values().forEach(request -> request.timeout.cancel());
        pending.clear();
        List.copyOf(open).forEach(Channel::disconnect);
    }

    private void invoke(
            Channel channel,
            SimulatedClient.RequestSpec request,
            long endNanos,
            Runnable whenTimedOut,
            Consumer<Optional<Frame>> then) {
        send(channel, request, endNanos, whenTimedOut, response -> {
            if (!isGoAway(response) || !library.followsGoAway()) {
                then.accept(response);
                return;
            }
            // The client stops using the connection, but leaves it open.
            if (current.remove(channel.shard, channel)) channel.node.ifPresent(listener::sentAway);
            send(
                    channel(channel.shard),
                    request,
                    endNanos,
                    whenTimedOut,
                    again -> then.accept(isGoAway(again) ? Optional.empty() : again));
        });
    }

    private static boolean isGoAway(Optional<Frame> response) {
        return response.filter(frame -> frame.code() == ResponseCode.GO_AWAY).isPresent();
    }

    private void send(
            Channel channel,
            SimulatedClient.RequestSpec request,
            long endNanos,
            Runnable whenTimedOut,
            Consumer<Optional<Frame>> then) {
        int number = ++opaque;
        var timeout = world.at(endNanos, () -> {
            pending.remove(number);
            whenTimedOut.run();
            then.accept(Optional.empty());
        });
        pending.put(number, new Pending(channel, timeout, then));
        channel.write(request, number, 0);
    }

    private void complete(int number, Optional<Frame> response) {
        var request = pending.remove(number);
        if (request == null) return;
        request.timeout.cancel();
        request.then.accept(response);
    }

    private Channel channel(String shard) {
        var known = current.get(shard);
        if (known != null
                && known.node.filter(node -> nodes.hasMoved(shard, node)).isEmpty()) return known;
        // The connection to a previous address stays open, as after `GO_AWAY`.
        var channel = new Channel(shard);
        current.put(shard, channel);
        open.add(channel);
        channel.dispatch();
        return channel;
    }

    /// One connection. A proxy accepts it at once, and holds its bytes until a node accepts it too.
    private final class Channel implements SimulatedConnection.Client, SimulatedBalancer.Pinned {
        private final String shard;
        private final FrameStream incoming = new FrameStream();
        private final List<MemorySegment> held = new ArrayList<>();
        private Optional<SimulatedMember> node = Optional.empty();
        private Optional<SimulatedConnection> connection = Optional.empty();
        private boolean isOpen = true;

        Channel(String shard) {
            this.shard = shard;
        }

        void dispatch() {
            if (!isOpen || nodes.connect(shard, this::reach).isPresent()) return;
            if (nodes.forwardsPackets()) world.after(RunPlan.MILLI, this::close);
            else world.after(REDISPATCH_NANOS, this::dispatch);
        }

        private Channel reach(SimulatedMember member) {
            var shards = cluster.shards();
            var server = new SimulatedClient.ServerEnd(member, shards.indexOf(shard));
            var opened = new SimulatedConnection(
                    cluster.network(),
                    machine,
                    new Address("10.3.0.1", 1 + chance.nextInt(65_535)),
                    member.lane(shards.get(chance.nextInt(shards.size()))),
                    new SimulatedConnection.Ends(world, member.machine(), server, this));
            member.accepted(opened);
            node = Optional.of(member);
            connection = Optional.of(opened);
            held.forEach(opened::send);
            held.clear();
            listener.connected(shard);
            return this;
        }

        void write(SimulatedClient.RequestSpec request, int number, int flag) {
            write(FrameCodec.encode(signer.apply(new Frame(
                    HeaderEncoding.JSON,
                    request.code(),
                    library.language,
                    library.code,
                    number,
                    flag,
                    null,
                    request.fields(),
                    request.body()))));
        }

        private void write(MemorySegment bytes) {
            connection.ifPresentOrElse(reached -> reached.send(bytes), () -> held.add(bytes));
        }

        @Override
        public void received(MemorySegment bytes) {
            try {
                incoming.add(bytes, frame -> {
                    if (frame.isResponse()) complete(frame.opaque(), Optional.of(frame));
                    else
                        listener.asked(shard, frame)
                                .ifPresent(response -> write(FrameCodec.encodeResponse(frame, response)));
                });
            } catch (MalformedFrameException e) {
                close();
            }
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        /// Called when the load balancer closes the connection.
        @Override
        public void hangUp() {
            closed();
        }

        /// Called when the peer has closed the connection. A client that has left it after `GO_AWAY` never notices.
        @Override
        public void closed() {
            if (library.noticesClose() && current.get(shard) == this) close();
            else disconnect();
        }

        @Override
        public void reset() {
            if (nodes.forwardsPackets() && library.noticesErrors()) close();
            else closed();
        }

        void timedOut() {
            if (library.noticesErrors()) close();
            else if (library.closesAtTimeout()) disconnect();
        }

        /// Closes the connection from the client's side, which fails its pending requests.
        void close() {
            if (!isOpen) return;
            disconnect();
            var failed = new ArrayList<Integer>();
            pending.forEach((number, request) -> {
                if (request.channel == this) failed.add(number);
            });
            for (int number : failed) complete(number, Optional.empty());
        }

        void disconnect() {
            isOpen = false;
            open.remove(this);
            current.remove(shard, this);
            connection.ifPresent(SimulatedConnection::hangUp);
        }
    }
}
