// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NodeApiClientTest {
    /// Answers each caller with headers and a part of the body, as a node does that is paused while it sends.
    private static void answerHalf(ServerSocket server, Queue<Socket> callers) {
        try {
            while (true) {
                var caller = server.accept();
                callers.add(caller);
                caller.getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{\"groups\":"
                                .getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            // The test is over.
        }
    }

    private static NodePlan node(int http) {
        return new NodePlan(
                "n0", "127.0.0.1", 1, List.of(1), 2, 3, 4, http, Path.of("none"), Path.of("none"), Path.of("none"));
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void an_answer_that_stops_in_the_middle_ends_at_the_deadline() throws Exception {
        try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var http = new NodeApiClient()) {
            // A socket that nobody holds may be closed too early.
            var callers = new ConcurrentLinkedQueue<Socket>();
            Thread.ofVirtual().start(() -> answerHalf(server, callers));
            var node = node(server.getLocalPort());
            assertThatThrownBy(() -> http.get(node, "/v1/replication", Duration.ofMillis(500)))
                    .isInstanceOf(HttpTimeoutException.class);
            assertThat(http.isServing(node)).isFalse();
            for (var caller : callers) caller.close();
        }
    }
}
