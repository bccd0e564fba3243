// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import io.trijet.harness.cluster.NodePlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// One HTTP connection to a node of a test, which sends and reads only as far as the test says.
final class RawHttp implements AutoCloseable {
    /// Longer than any of the node's deadlines for these tests.
    private static final int PATIENCE_MILLIS = 300_000;

    private final Socket socket = new Socket();

    RawHttp(NodePlan node) throws IOException {
        socket.setReceiveBufferSize(16 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.http()));
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    void write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the status, and leaves the rest of the response unread.
    int get(String path) throws IOException {
        return request("GET " + path, "\r\n");
    }

    int post(String path, String json) throws IOException {
        return request(
                "POST " + path,
                "Content-Type: application/json\r\nContent-Length: " + json.length() + "\r\n\r\n" + json);
    }

    private int request(String start, String rest) throws IOException {
        write(start + " HTTP/1.1\r\nHost: " + NodePlan.HOST + ":" + socket.getPort() + "\r\n" + rest);
        var line = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.UTF_8);
        return Integer.parseInt(line.substring(line.indexOf(' ') + 1));
    }

    /// What arrives until the node closes the connection.
    String readToEnd() throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
