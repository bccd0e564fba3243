// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.hosts;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/// A distance between two hosts, for kernels without `netem`: listens on one host, and passes each connection on to an
/// address, with every byte late by the same time in both directions. Its threads live on that host, so a cut of the
/// host's link cuts it too.
public final class DelayLine implements AutoCloseable {
    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final Duration delay;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    /// No bytes: the connection has ended.
    private record Piece(ByteBuffer bytes, long dueNanos) {
        void awaitDue() {
            for (long left; (left = dueNanos - System.nanoTime()) > 0; ) LockSupport.parkNanos(left);
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private DelayLine(String from, InetSocketAddress target, Duration delay) throws IOException {
        this.target = target;
        this.delay = delay;
        listener = new ServerSocket(0, 16, InetAddress.getByName(from));
        inThread(listener, this::accept);
    }

    public static DelayLine on(Host host, InetSocketAddress target, Duration delay) throws Exception {
        return host.call(() -> new DelayLine(host.address(), target, delay));
    }

    public String address() {
        return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    private void accept() throws IOException {
        while (true) {
            var near = listener.accept();
            var far = new Socket();
            sockets.addAll(List.of(near, far));
            inThread(near, () -> {
                far.connect(target, 1_000);
                inThread(far, () -> pass(far, near));
                pass(near, far);
            });
        }
    }

    /// Ends when `to` has got all that `from` sent.
    private void pass(Socket from, Socket to) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        var pieces = new LinkedBlockingQueue<Piece>();
        var writer = inThread(to, () -> {
            for (var piece = pieces.take(); piece.bytes.hasRemaining(); piece = pieces.take()) {
                piece.awaitDue();
                Channels.newChannel(to.getOutputStream()).write(piece.bytes);
            }
        });
        try {
            var buffer = new byte[1 << 16];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; )
                pieces.add(
                        new Piece(ByteBuffer.wrap(Arrays.copyOf(buffer, length)), System.nanoTime() + delay.toNanos()));
        } finally {
            pieces.add(new Piece(ByteBuffer.allocate(0), 0));
            writer.join();
        }
    }

    /// A platform thread, which stays in the network namespace of the one that starts it.
    private static Thread inThread(Closeable closedAtItsEnd, Work work) {
        return Thread.ofPlatform().daemon().start(() -> {
            try (closedAtItsEnd) {
                work.run();
            } catch (IOException | InterruptedException _) {
                // The other end sees the connection close.
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : sockets) socket.close();
    }
}
