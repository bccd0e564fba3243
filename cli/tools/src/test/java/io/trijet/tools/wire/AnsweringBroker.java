// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.edit.client.AdminDialect;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// A socket that is name server and only broker of a cluster, and answers each request as a test says.
public final class AnsweringBroker implements AutoCloseable {
    private final ServerSocket door;
    private final Function<Frame, Response> answers;
    private final AtomicInteger leaderless = new AtomicInteger();
    private final Map<String, String> otherLeaders = new ConcurrentHashMap<>();
    private volatile boolean isOnlyController;
    private volatile boolean withholdsClusterInfo;
    private volatile boolean delegatesClusterInfo;
    private volatile List<String> brokerNames = List.of("broker-a");

    public AnsweringBroker(Function<Frame, Response> answers) throws IOException {
        this(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), answers);
    }

    AnsweringBroker(ServerSocket door, Function<Frame, Response> answers) {
        this.door = door;
        this.answers = answers;
        Thread.ofVirtual().start(this::accept);
    }

    public String address() {
        return "127.0.0.1:" + door.getLocalPort();
    }

    /// From now on it leads all these broker names.
    public void lead(List<String> names) {
        brokerNames = List.copyOf(names);
    }

    /// Reports another socket as the leader of this broker name.
    void leaveTo(String name, AnsweringBroker leader) {
        otherLeaders.put(name, leader.address());
    }

    /// Advertises edit requests from now on, and reports a leader for the first broker name only.
    public void leadOnlyTheController() {
        isOnlyController = true;
    }

    /// So many of the next answers about the cluster name no leader.
    void elect(int looks) {
        leaderless.set(looks);
    }

    /// Closes the connection on a request for the cluster info, as a node does until it knows all brokers.
    void withholdClusterInfo() {
        withholdsClusterInfo = true;
    }

    /// Lets the test answer requests for the cluster info too.
    public void delegateClusterInfo() {
        delegatesClusterInfo = true;
    }

    private void accept() {
        while (!door.isClosed()) {
            try {
                var client = door.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException e) {
                return; // Closed: the test is over.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new DataInputStream(client.getInputStream());
            while (true) {
                int length = in.readInt();
                var bytes = new byte[4 + length];
                ByteBuffer.wrap(bytes).putInt(length);
                in.readFully(bytes, 4, length);
                var request = FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
                if (withholdsClusterInfo && request.code() == RequestCode.GET_BROKER_CLUSTER_INFO) return;
                var answer = FrameCodec.encodeResponse(request, answer(request));
                client.getOutputStream().write(answer.toArray(ValueLayout.JAVA_BYTE));
            }
        } catch (Exception e) {
            // The client has gone, or will see that its connection ends.
        }
    }

    private Response answer(Frame request) {
        if (delegatesClusterInfo || request.code() != RequestCode.GET_BROKER_CLUSTER_INFO)
            return answers.apply(request);
        long id = leaderless.getAndDecrement() > 0 ? 1 : 0;
        var own = brokerNames.stream()
                .map(name -> new BrokerAddresses(
                        "trijet",
                        name,
                        new TreeMap<>(Map.of(
                                isOnlyController && !name.equals(brokerNames.getFirst()) ? 1 : id,
                                otherLeaders.getOrDefault(name, address())))))
                .toList();
        var fields = isOnlyController ? Fields.of(AdminDialect.EDITS_FIELD, "true") : Fields.NONE;
        return Response.ok(fields, new ClusterInfo(own).encode());
    }

    @Override
    public void close() throws IOException {
        door.close();
    }
}
