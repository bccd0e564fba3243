// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// The raw connections that one test has to the leader of the first broker name, and what the node has counted since.
final class LoadedNode implements AutoCloseable {
    static final int MIB = 1 << 20;
    /// The node copies smaller messages into its buffers, and sends larger ones from the log.
    static final int COPIED_BYTES = 7_000;

    /// The kernel then hides little of what a client has not read.
    private static final int RECEIVE_BUFFER_BYTES = 64 << 10;

    private final DefaultCluster cluster;
    private final NodePlan node;
    private final List<Socket> sockets = new ArrayList<>();
    private final RawClient polite;

    LoadedNode(DefaultCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        node = cluster.leader();
        polite = remoting();
    }

    NodePlan plan() {
        return node;
    }

    Socket socket(int port) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
        socket.connect(new InetSocketAddress(node.host(), port));
        return socket;
    }

    RawClient remoting() throws IOException {
        return new RawClient(socket(node.broker()));
    }

    RawGrpcClient grpc() throws IOException {
        return new RawGrpcClient(socket(node.grpc()));
    }

    /// Creates a topic with one queue.
    String topic() throws Failure {
        var topic = Clients.unique("limit");
        cluster.nodes().createTopic(topic, 1);
        return topic;
    }

    /// Sends one message after the other, and returns the topic.
    String fill(String topic, int count, int bodyBytes) throws IOException {
        var send = RawClient.send(topic, 0, new byte[bodyBytes]);
        for (int i = 0; i < count; i++) {
            var response = polite.call(send);
            assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.SUCCESS);
        }
        return topic;
    }

    /// Pulls the first 32 messages, and waits for a minute if there are none.
    static Frame pull(String topic) {
        return RawClient.request(RequestCode.PULL_MESSAGE, new byte[0])
                .withFields(Fields.builder()
                        .add("consumerGroup", "TOOLS_CONSUMER")
                        .add("topic", topic)
                        .add("queueId", 0)
                        .add("queueOffset", 0)
                        .add("maxMsgNums", 32)
                        .add("sysFlag", PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION)
                        .add("commitOffset", 0)
                        .add("suspendTimeoutMillis", 60_000)
                        .add("subscription", "*")
                        .add("subVersion", 0)
                        .build());
    }

    /// A request that changes nothing. The node ignores its body.
    static Frame query(int bodyBytes) {
        return RawClient.request(RequestCode.GET_MAX_OFFSET, new byte[bodyBytes], "topic", "bystander", "queueId", "0");
    }

    /// A `query` whose frame has exactly this size.
    static byte[] frameOf(int bytes) {
        return RawClient.encode(query(bytes - RawClient.encode(query(0), 0).length), 0);
    }

    /// Returns the client once so many of its pulls wait for the first message of the topic.
    static RawClient waitingFor(String topic, int count, RawClient client) throws Exception {
        client.startWriting(count, _ -> pull(topic)).get();
        assertThat(client.call(query(0)).code()).isEqualTo(ResponseCode.SUCCESS);
        return client;
    }

    GrpcRequest receive(String topic) {
        return GrpcRequest.receive("receivers", topic, cluster.nodes().plan().firstBrokerName());
    }

    long connectionCount() throws IOException, InterruptedException {
        return cluster.metric(node, "trijet_server_client_connections");
    }

    long usedBytes(String share) throws IOException, InterruptedException {
        return cluster.usedBytes(node, share);
    }

    /// Returns by how much the counter `trijet_server_NAME_total` has grown since this call.
    Callable<Long> counter(String name) throws IOException, InterruptedException {
        var metric = "trijet_server_" + name + "_total";
        long before = cluster.metric(node, metric);
        return () -> cluster.metric(node, metric) - before;
    }

    /// Ends the load, and asserts that the cluster is unharmed and the node has its memory back.
    void requireRecovery() throws Exception {
        close();
        cluster.requireUnharmed();
        await("empty network buffers").until(() -> usedBytes("network"), bytes -> bytes == 0);
        await("no requests in progress").until(() -> usedBytes("requests"), bytes -> bytes == 0);
        await("the connections' memory").until(() -> usedBytes("clients"), bytes -> bytes >= 0 && bytes < MIB);
    }

    @Override
    public void close() throws IOException {
        for (var socket : sockets) socket.close();
    }
}
