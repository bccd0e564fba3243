// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `raft`: a node that lost its majority lets no client in, and says why over HTTP.
@Tag("long")
final class LostMajorityTest {
    private static final Duration BOUND = Duration.ofSeconds(30);

    private final String topic = Clients.unique("doors");

    @Test
    void a_node_without_a_majority_rejects_clients_until_another_node_is_back() throws Exception {
        try (TestCluster cluster = TestCluster.raft().start()) {
            NodePlan left = cluster.node("n2");
            try (Socket broker = connect(left.broker());
                    Socket namesrv = connect(left.namesrv())) {
                cluster.process("n0").pause();
                cluster.kill("n1");
                awaitClosed(broker);
                awaitClosed(namesrv);
            }
            for (int port : List.of(left.broker(), left.namesrv())) awaitRejected(port);
            assertThat(cluster.get("n2", "/v1/node").path("doors").asString("")).isEqualTo("shut");
            assertThat(cluster.get("n2", "/v1/node").path("shutBecause").asString(""))
                    .contains("no majority: 1 of 3", "n0", "n1");
            assertThatThrownBy(() -> cluster.get("n2", "/health/ready"))
                    .isInstanceOf(NodeApiClient.Rejected.class)
                    .hasMessageContaining("503")
                    .hasMessageContaining("clients are refused: no majority");

            cluster.process("n0").resume();
            for (int port : List.of(left.broker(), left.namesrv())) awaitAccepted(port);
            assertThat(cluster.get("n2", "/v1/node").path("doors").asString("")).isEqualTo("open");
            cluster.awaitReady("n2");
            sendWithTheOfficialClient(left.namesrvAddress());
        }
    }

    private void sendWithTheOfficialClient(String namesrv) throws Exception {
        try (Clients clients = new Clients(namesrv)) {
            DefaultMQProducer producer = clients.producer();
            Message message = new Message(topic, "after".getBytes(UTF_8));
            TestCluster.await("a send to be acknowledged")
                    .until(() -> producer.send(message).getSendStatus() == SendStatus.SEND_OK);
        }
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static void awaitClosed(Socket socket) throws IOException {
        socket.setSoTimeout(Math.toIntExact(BOUND.toMillis()));
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    private static void awaitRejected(int port) {
        Awaitility.await("port " + port + " to be refused").atMost(BOUND).until(() -> isRejected(port));
    }

    private static void awaitAccepted(int port) {
        Awaitility.await("port " + port + " to be open").atMost(BOUND).until(() -> !isRejected(port));
    }

    private static boolean isRejected(int port) throws IOException {
        try (Socket socket = connect(port)) {
            return !socket.isConnected();
        } catch (ConnectException e) {
            return true;
        }
    }
}
