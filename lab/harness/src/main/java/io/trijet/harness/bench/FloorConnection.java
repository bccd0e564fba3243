// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The client's connection to one log of a `FloorServer`. It closes when the server does. Thread-safe.
final class FloorConnection {
    /// A send that awaits its acknowledgement. It is complete once the server has stored the first `endBytes` bytes
    /// sent on this connection.
    private record Pending(long endBytes, CompletableFuture<Boolean> isStored) {}

    private final SocketChannel channel;
    private final ConcurrentLinkedQueue<Pending> pending = new ConcurrentLinkedQueue<>();
    private long sentBytes;

    FloorConnection(SocketChannel channel) {
        this.channel = channel;
        Thread.ofPlatform().name("floor-responses").daemon().start(this::receive);
    }

    /// Sends message bodies. The future completes with true once they are stored, or with false if the server has
    /// exited.
    synchronized CompletableFuture<Boolean> send(ByteBuffer bodies) {
        sentBytes += bodies.remaining();
        var send = new Pending(sentBytes, new CompletableFuture<>());
        pending.add(send);
        try {
            FloorServer.writeAll(channel, bodies);
        } catch (IOException _) {
            send.isStored.complete(false);
        }
        return send.isStored;
    }

    /// Reads acknowledgements until the connection closes, and then fails all pending sends. Later sends fail when
    /// they write.
    private void receive() {
        var count = ByteBuffer.allocate(Long.BYTES);
        try (channel) {
            while (true) acknowledge(FloorServer.readCount(channel, count));
        } catch (IOException _) {
            pending.forEach(send -> send.isStored.complete(false));
        }
    }

    private void acknowledge(long storedBytes) {
        for (var next = pending.peek(); next != null && next.endBytes <= storedBytes; next = pending.peek())
            pending.remove().isStored.complete(true);
    }
}
