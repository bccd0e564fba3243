// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;

/// A block of consecutive loopback ports for one cluster. While it is open, no other `PortBlock` gets any of them, even
/// in another process. Not every port is bound at once, so this keeps the ports of a node that starts later free.
///
/// Blocks begin at multiples of their size, and the owner of a block listens on its last port.
public record PortBlock(int first, ServerSocket socket) implements AutoCloseable {
    /// The number of ports in a block. The last one is reserved for marking the block as claimed.
    public static final int SIZE = 210;

    /// The first port of the first block. Blocks lie above the usual server ports and below Linux's ephemeral
    /// ports.
    private static final int FIRST = 20_000;

    private static final int COUNT = 60;
    private static final int TRIES = 50;

    /// Claims a random block whose ports are all free.
    public static PortBlock claim() throws ClusterException {
        return claimOutside(0);
    }

    /// Claims a free block of ports, avoiding the block that starts at port `taken`. That block belongs to a
    /// cluster whose ports may look free because it has not started yet.
    public static PortBlock claimOutside(int taken) throws ClusterException {
        var random = new Random();
        for (int i = 1; ; i++) {
            try {
                int first = FIRST + SIZE * random.nextInt(COUNT);
                if (Math.abs(first - taken) < SIZE) throw new IOException("the ports are in use");
                return claim(first);
            } catch (IOException e) {
                if (i == TRIES)
                    throw new ClusterException(
                            "no " + SIZE + " consecutive ports are free from " + FIRST + " upwards: " + e.getMessage(),
                            "stop some of the processes that listen on them: `ss -ltnp` lists them",
                            e);
            }
        }
    }

    static PortBlock claim(int first) throws IOException {
        var claim = listen(first + SIZE - 1);
        try {
            for (int port = first; port < first + SIZE - 1; port++) listen(port).close();
        } catch (IOException e) {
            claim.close();
            throw e;
        }
        return new PortBlock(first, claim);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
