// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicRoute;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A name server that directs the official client to a `FloorServer`. It responds to every request with the same route,
/// in which each log is a broker name. It runs in the client's process, so its CPU time does not count towards the
/// floor. Thread-safe.
final class FloorNameServer implements AutoCloseable {
    private final ServerSocketChannel listener;
    private final Response route;

    private FloorNameServer(ServerSocketChannel listener, TopicRoute route) {
        this.listener = listener;
        this.route = Response.ok(route.encode());
    }

    /// Starts a name server that routes clients to the minimal baseline server, `floor`. Each of that server's logs
    /// appears as a broker with the given number of queues.
    static FloorNameServer start(FloorProcess floor, int queues) throws ClusterException {
        try {
            var route = route(floor, queues);
            var server = new FloorNameServer(FloorServer.listen(), route);
            Thread.ofVirtual().name("floor-name-server").start(server::accept);
            return server;
        } catch (IOException e) {
            throw new ClusterException(
                    "the floor did not start: " + floor.firstOutput().orElse(e.getMessage()),
                    "check the free memory and the limit of open files",
                    e);
        }
    }

    private static TopicRoute route(FloorProcess floor, int queues) throws IOException {
        var brokers = new ArrayList<BrokerAddresses>();
        var counts = new ArrayList<QueueCounts>();
        for (var log : floor.logs()) {
            var name = "log-" + brokers.size();
            var address = address(FloorServer.readCount(log, ByteBuffer.allocate(Long.BYTES)));
            brokers.add(new BrokerAddresses("floor", name, new TreeMap<>(Map.of(0L, address))));
            counts.add(new QueueCounts(name, queues, queues, Permission.READ_WRITE, 0));
        }
        return new TopicRoute(brokers, counts, Optional.empty());
    }

    String address() {
        return address(listener.socket().getLocalPort());
    }

    private static String address(long port) {
        return InetAddress.getLoopbackAddress().getHostAddress() + ":" + port;
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException _) {
            // The listener was closed. After any other failure, the client reports that it has no route.
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            var in = new DataInputStream(client.socket().getInputStream());
            while (true) {
                int declared = in.readInt();
                var bytes = ByteBuffer.allocate(FrameCodec.frameBytes(declared, Limits.DEFAULT));
                in.readFully(bytes.putInt(declared).array(), Integer.BYTES, declared);
                var request = FrameCodec.decode(MemorySegment.ofArray(bytes.array()), Limits.DEFAULT);
                var response = FrameCodec.encodeResponse(request, route);
                FloorServer.writeAll(client, ByteBuffer.wrap(response.toArray(ValueLayout.JAVA_BYTE)));
            }
        } catch (IOException | MalformedFrameException _) {
            // The client has disconnected, or will report the closed connection itself.
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
