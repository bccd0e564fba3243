// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;

/// A server of the lab on loopback, of a cluster without users.
public final class TestServer {
    static final LabAccess.Users NOBODY = (_, _) -> Optional.of("there is no such user");

    private TestServer() {}

    public static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    public static LabServer start(int port, LabServer.Endpoints... endpoints) throws Exception {
        return LabServer.start(ListenAddress.LOCAL, NOBODY, port, endpoints);
    }
}
