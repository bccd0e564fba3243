// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.environment.Address;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/// The buffered connection of a lean client.
record LeanSocket(Socket socket, DataInputStream in, DataOutputStream out) {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int CONNECT_MILLIS = 3_000;

    /// Reads and handles one frame.
    interface FrameReader {
        void read() throws IOException;
    }

    static LeanSocket connect(Address address) throws IOException {
        var socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getByName(address.host()), address.port()), CONNECT_MILLIS);
        return new LeanSocket(
                socket,
                new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES)),
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES)));
    }

    /// Starts a thread that reads response frames. If a read fails, the thread closes the socket, so that the
    /// writing thread fails too.
    void startReading(OfferRound round, FrameReader reader) {
        Thread.ofPlatform().name("responses").daemon().start(() -> {
            try (socket) {
                while (true) reader.read();
            } catch (IOException e) {
                round.connectionFailed(e);
            }
        });
    }
}
