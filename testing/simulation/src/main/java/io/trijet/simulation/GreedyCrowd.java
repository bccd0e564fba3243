// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.Message;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.session.call.Method;
import io.trijet.simulation.sample.SampleFrames;
import io.trijet.simulation.sample.SampleFrames.Sample;
import io.trijet.world.SimulatedConnection;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The connections of greedy clients to one node. The clients pipeline requests, never time out, and ignore what the
/// node sends them. Each connection comes from a new host.
final class GreedyCrowd {
    /// The lane on which a node reads the remoting connections, as the server does on another event loop.
    private static final String LANE = "greedy clients";

    private static final NodeId MACHINE = new NodeId("greedy");
    private static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;

    /// The part of a port's charge for a connection that stands for its address and its listeners in the core.
    private static final int CONNECTION_BYTES = 256;

    final SimulatedMember node;
    final String topic;
    private final SimulatedMember leader;
    private final SimulatedCluster cluster;
    private final UnaryOperator<Frame> signer;
    private final Map<String, String> headers;
    private final List<RemotingLine> remoting = new ArrayList<>();
    private final List<GrpcLine> grpc = new ArrayList<>();
    private final List<Runnable> cancellations = new ArrayList<>();
    private int hostNumber;

    /// Creates a crowd whose hosts and version 5 client id are those of no crowd with another `number`.
    GreedyCrowd(SimulatedCluster cluster, SimulatedMember node, String topic, int number) {
        this.topic = topic;
        leader = cluster.leader(SimulatedCluster.SHARD).orElse(node);
        this.cluster = cluster;
        this.node = node;
        hostNumber = number << 12;
        signer = SimulatedUsers.signer(SimulatedUsers.ADMIN, cluster.plan());
        var user = Optional.of(SimulatedUsers.ADMIN).filter(_ -> SimulatedUsers.areEnabled(cluster.plan()));
        headers = SimulatedUsers.headers("greedy-" + number, "JAVA", user);
    }

    /// Sends a request, on a new connection if `isNew`, and otherwise on the latest one.
    void send(Sample request, boolean isOneWay, boolean isNew) {
        if (isNew || remoting.isEmpty()) remoting.add(new RemotingLine());
        remoting.getLast().send(request.replace(SampleFrames.TOPIC, topic), isOneWay);
    }

    /// Starts a call, on a new connection if `isNew`, and otherwise on the latest one.
    void call(Method method, Message request, boolean isNew) {
        if (isNew || grpc.isEmpty()) grpc.add(new GrpcLine(cluster, MACHINE, nextHost(), node));
        cancellations.add(grpc.getLast().call(method, headers, request, TIMEOUT_NANOS, _ -> {}));
    }

    private Address nextHost() {
        hostNumber++;
        return new Address(
                "10." + (hostNumber >> 16 & 255) + "." + (hostNumber >> 8 & 255) + "." + (hostNumber & 255), 1);
    }

    /// Returns the number of requests that still wait for a response.
    int unansweredCount() {
        return remoting.stream().mapToInt(line -> line.waitingCount).sum()
                + grpc.stream().mapToInt(GrpcLine::unansweredCount).sum();
    }

    /// Cancels the gRPC calls since the last `beginVolley`. Remoting has no way to do that.
    void cancelVolley() {
        cancellations.forEach(Runnable::run);
    }

    void beginVolley() {
        cancellations.clear();
    }

    /// Takes a census of the crowd's node, and then of the node that led when the crowd arrived, unless that hangs.
    List<NodeMemory> census() {
        var calls = grpc.stream().flatMap(line -> line.openCalls().stream()).toList();
        long portBytes = (long) CONNECTION_BYTES * (remoting.size() + grpc.size())
                + grpc.stream().mapToLong(GrpcLine::portBytes).sum();
        var own = NodeMemory.of(node, calls, portBytes);
        boolean isAlone = leader == node || leader.machine().isPaused();
        return isAlone ? List.of(own) : List.of(own, NodeMemory.of(leader, List.of(), 0));
    }

    void disconnect() {
        for (var line : remoting) line.connection.hangUp();
        grpc.forEach(GrpcLine::hangUp);
        remoting.clear();
        grpc.clear();
    }

    private static void read(FrameStream stream, MemorySegment bytes, Consumer<Frame> each) {
        try {
            stream.add(bytes, each);
        } catch (MalformedFrameException e) {
            throw new AssertionError("a malformed frame", e);
        }
    }

    private final class RemotingLine implements SimulatedConnection.Client {
        private final FrameStream requests = new FrameStream();
        private final FrameStream responses = new FrameStream();
        private final SimulatedConnection connection;
        private int opaque;
        private int waitingCount;
        private boolean isClosed;

        RemotingLine() {
            var ends = new SimulatedConnection.Ends(cluster.world(), node.machine(), this::atNode, this);
            connection = new SimulatedConnection(cluster.network(), MACHINE, nextHost(), node.lane(LANE), ends);
            node.accepted(connection);
        }

        void send(Sample request, boolean isOneWay) {
            if (isClosed) return;
            if (!isOneWay) waitingCount++;
            // The binary header has two bytes for the code.
            var encoding = request.command().code() <= Short.MAX_VALUE && opaque % 2 == 0
                    ? HeaderEncoding.ROCKETMQ
                    : HeaderEncoding.JSON;
            connection.send(
                    FrameCodec.encode(signer.apply(request.frame(encoding, ++opaque, isOneWay ? Frame.ONE_WAY : 0))));
        }

        /// Passes requests to the node as its port does: a body is off the heap, and is freed after the call.
        private void atNode(SimulatedConnection from, MemorySegment bytes) {
            read(requests, bytes, frame -> {
                try (var arena = Arena.ofConfined()) {
                    var body = arena.allocate(frame.body().byteSize()).copyFrom(frame.body());
                    node.broker().orElseThrow().handle(frame.withBody(body), from, 0);
                }
            });
        }

        @Override
        public void received(MemorySegment bytes) {
            read(responses, bytes, frame -> waitingCount -= frame.isResponse() ? 1 : 0);
        }

        @Override
        public void closed() {
            isClosed = true;
            waitingCount = 0;
        }
    }
}
