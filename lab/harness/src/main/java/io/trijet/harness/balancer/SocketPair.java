// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.balancer;

import java.io.IOException;
import java.net.Socket;

/// A client connection and the node connection that it is forwarded to.
record SocketPair(Socket client, Socket node) {
    private static final int PIECE_BYTES = 16 * 1024;

    /// Copies bytes in both directions until both have ended. Propagates a half-close, because a node that
    /// disconnects a client closes its output first.
    void pump() throws InterruptedException {
        var back = Thread.ofVirtual().name("balancer-back").start(() -> copy(node, client));
        copy(client, node);
        back.join();
    }

    private void copy(Socket from, Socket to) {
        var piece = new byte[PIECE_BYTES];
        try {
            to.setTcpNoDelay(true);
            var in = from.getInputStream();
            var out = to.getOutputStream();
            for (int length = in.read(piece); length >= 0; length = in.read(piece)) out.write(piece, 0, length);
            to.shutdownOutput();
        } catch (IOException _) {
            close();
        }
    }

    /// Closes both sockets. The client's is reset, because Java clients before 5.1.3 overlook a normal close.
    void close() {
        try (client;
                node) {
            client.setSoLinger(true, 0);
        } catch (IOException _) {
            // The sockets are no longer used, so the error does not matter.
        }
    }
}
