// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ServerSocketFactory;

/// A name server with the rules of RocketMQ's that registrations depend on: the last address with an id counts, topics
/// are taken from id 0 and only with another data version, and a closed connection takes its last broker with it.
final class SmallNameServer implements AutoCloseable {
    private final ServerSocket port;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    /// Addresses by broker name and id; guarded by `this`, as all below.
    private final Map<String, TreeMap<Long, String>> brokers = new TreeMap<>();
    private final Map<String, Map<String, TopicConfig>> topics = new HashMap<>();
    private final Map<String, Object> versions = new HashMap<>();
    private final List<Integer> requests = new ArrayList<>();
    private int answer = ResponseCode.SUCCESS;
    private Predicate<Frame> isAllowed = _ -> true;

    /// Sockets in plain text, or in TLS.
    SmallNameServer(ServerSocketFactory sockets) throws IOException {
        port = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    synchronized Map<Long, String> addresses(String broker) {
        return Map.copyOf(brokers.getOrDefault(broker, new TreeMap<>()));
    }

    /// -1 if it was never told of the topic.
    synchronized int permission(String broker, String topic) {
        var known = topics.getOrDefault(broker, Map.of()).get(topic);
        return known == null ? -1 : known.permission();
    }

    synchronized List<Integer> requests() {
        return List.copyOf(requests);
    }

    /// A broker that registered earlier, over a connection that stays.
    synchronized void put(String broker, long id, String address) {
        brokers.computeIfAbsent(broker, _ -> new TreeMap<>()).put(id, address);
    }

    synchronized void remove(String broker) {
        brokers.remove(broker);
    }

    /// From now on registrations are answered with this code.
    synchronized void answerWith(int code) {
        answer = code;
    }

    /// From now on only requests with a user's signature are answered.
    synchronized void requireUser(String secret) {
        isAllowed = new RequestSignature(secret)::matches;
    }

    void disconnectAll() throws IOException {
        for (var connection : connections) connection.close();
    }

    private void accept() {
        try {
            while (true) {
                var connection = port.accept();
                connections.add(connection);
                Thread.ofVirtual().start(() -> serve(connection));
            }
        } catch (IOException _) {
            // The test is over.
        }
    }

    private void serve(Socket connection) {
        Fields last = Fields.NONE;
        try (connection) {
            var in = new DataInputStream(connection.getInputStream());
            while (true) {
                int length = in.readInt();
                var bytes = ByteBuffer.allocate(4 + length).putInt(length).array();
                in.readFully(bytes, 4, length);
                var request = FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
                var response = answer(request);
                if (request.code() == RequestCode.REGISTER_BROKER) last = request.fields();
                connection
                        .getOutputStream()
                        .write(FrameCodec.encodeResponse(request, response).toArray(ValueLayout.JAVA_BYTE));
            }
        } catch (IOException | MalformedFrameException _) {
            connections.remove(connection);
            if (!last.equals(Fields.NONE)) unregister(last);
        }
    }

    private synchronized Response answer(Frame request) {
        requests.add(request.code());
        if (!isAllowed.test(request)) return Response.reject(ResponseCode.NO_PERMISSION, "who are you?");
        return switch (request.code()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO ->
                Response.ok(clusterInfo().encode());
            case RequestCode.REGISTER_BROKER -> register(request);
            case RequestCode.UNREGISTER_BROKER -> unregister(request.fields());
            default -> Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not here");
        };
    }

    private ClusterInfo clusterInfo() {
        return new ClusterInfo(brokers.entrySet().stream()
                .map(broker -> new BrokerAddresses("any", broker.getKey(), broker.getValue()))
                .toList());
    }

    private Response register(Frame request) {
        if (answer != ResponseCode.SUCCESS) return Response.reject(answer, "no");
        var name = text(request.fields(), "brokerName");
        var address = text(request.fields(), "brokerAddr");
        long id = Long.parseLong(text(request.fields(), "brokerId"));
        var body = Json.readObject(request.body())
                .object("topicConfigSerializeWrapper")
                .orElseThrow();
        var configs = TopicConfigs.fromJson(body);
        var known = brokers.computeIfAbsent(name, _ -> new TreeMap<>());
        known.values().removeIf(address::equals);
        known.put(id, address);
        boolean isNews = !configs.version().equals(versions.put(address, configs.version()));
        if (id == 0 && isNews)
            for (var topic : configs.topics())
                topics.computeIfAbsent(name, _ -> new HashMap<>()).put(topic.name(), topic);
        return Response.ok();
    }

    private synchronized Response unregister(Fields of) {
        var known = brokers.get(text(of, "brokerName"));
        if (known != null) known.values().removeIf(text(of, "brokerAddr")::equals);
        versions.remove(text(of, "brokerAddr"));
        return Response.ok();
    }

    private static String text(Fields fields, String name) {
        return Objects.requireNonNull(fields.get(name), name);
    }

    @Override
    public void close() throws IOException {
        port.close();
        disconnectAll();
    }
}
