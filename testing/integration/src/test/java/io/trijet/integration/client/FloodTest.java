// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Flood of connections: those above the limit are refused, which harms neither the others nor the cluster.
@Tag("long")
@Tag("patient")
final class FloodTest {
    private static final int ALLOWED = 60;
    private static final int OPENED = 200;

    @Test
    void idle_connections_above_the_limit_are_refused_and_producers_and_the_term_stay() throws Exception {
        var sockets = new ArrayList<Socket>();
        try (var cluster = TestCluster.raft()
                        .brokerNames(1)
                        .with("max-connections", "" + ALLOWED)
                        .with("loops", "2")
                        .patient()
                        .start();
                var clients = new Clients(cluster.namesrv())) {
            var group = cluster.plan().brokerNames().getFirst();
            var topic = Clients.unique("flood");
            cluster.createTopic(topic, 4);
            var producer = clients.producer();
            producer.send(new Message(topic, "before".getBytes(UTF_8)));
            var before = cluster.leader(group);
            for (int i = 0; i < OPENED; i++)
                sockets.add(new Socket(before.node().host(), before.node().broker()));

            // Several event loops do not admit connections in the order of their arrival.
            TestCluster.await("rejected connections").until(() -> closed(sockets) >= OPENED - ALLOWED);
            for (int i = 0; i < 100; i++)
                assertThat(producer.send(new Message(topic, "during".getBytes(UTF_8)))
                                .getSendStatus())
                        .isEqualTo(SendStatus.SEND_OK);
            assertThat(cluster.leader(group)).isEqualTo(before);
        } finally {
            for (var socket : sockets) socket.close();
        }
    }

    private static int closed(List<Socket> sockets) throws IOException {
        int count = 0;
        for (var socket : sockets) if (isClosed(socket)) count++;
        return count;
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout(1);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }
}
