// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LivenessProbeTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(50);

    @TempDir
    Path data;

    private final LivenessProbe probe = new LivenessProbe();
    private ServerSocket fullPort;

    /// A port that lets callers connect and never answers, as one does whose connections strangers have taken.
    @BeforeEach
    void fillThePort() throws Exception {
        fullPort = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws Exception {
        probe.close();
        fullPort.close();
    }

    private URI full() {
        return URI.create("http://127.0.0.1:" + fullPort.getLocalPort() + "/health/live");
    }

    @Test
    void the_liveness_socket_works_while_the_http_port_is_full() throws Exception {
        var isAlive = new AtomicBoolean(true);
        try (var socket = LivenessSocket.listen(data, isAlive::get)) {
            assertThat(socket).isNotNull();
            assertThat(probe.isLive(data, full(), LONG)).isTrue();
            isAlive.set(false);
            assertThat(probe.isLive(data, full(), LONG)).isFalse();
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void a_node_without_the_socket_is_asked_over_http() throws Exception {
        var http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/health/live", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        http.start();
        try {
            var live = URI.create("http://127.0.0.1:" + http.getAddress().getPort() + "/health/live");
            assertThat(probe.isLive(data, live, LONG)).isTrue();
            // A process that was killed leaves its socket; an older version that starts there does not listen on it.
            try (var left = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                left.bind(UnixDomainSocketAddress.of(data.resolve(LivenessSocket.NAME)));
            }
            assertThat(probe.isLive(data, live, LONG)).isTrue();
        } finally {
            http.stop(0);
        }
    }

    @Test
    void a_process_that_accepts_but_does_not_respond_is_not_live() throws Exception {
        try (var hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hung.bind(UnixDomainSocketAddress.of(data.resolve(LivenessSocket.NAME)));
            assertThat(probe.isLive(data, full(), SHORT)).isFalse();
        }
        assertThat(probe.isLive(data, full(), SHORT)).isFalse();
    }

    @Test
    void a_stale_socket_file_is_replaced_at_startup() throws Exception {
        try (var left = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            left.bind(UnixDomainSocketAddress.of(data.resolve(LivenessSocket.NAME)));
        }
        try (var socket = LivenessSocket.listen(data, () -> true)) {
            assertThat(socket).isNotNull();
            assertThat(probe.isLive(data, full(), LONG)).isTrue();
        }
    }
}
