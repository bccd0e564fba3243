// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/// A Unix domain socket in a node's data directory that reports whether its event loop responds: one byte per
/// connection.
///
/// Only the node's own user can connect to it, so other users cannot block a watchdog's probe. Each connection
/// has a thread of its own.
public final class LivenessSocket implements AutoCloseable {
    /// File name in the data directory.
    static final String NAME = "live";

    private static final byte ALIVE = '1';
    private static final byte HUNG = '0';

    private final Path file;
    private final ServerSocketChannel server;
    private final BooleanSupplier isAlive;

    private LivenessSocket(Path file, ServerSocketChannel server, BooleanSupplier isAlive) {
        this.file = file;
        this.server = server;
        this.isAlive = isAlive;
    }

    /// Starts listening, replacing any existing socket file. The caller holds the data directory's lock, so such a
    /// file was left by a dead process.
    public static LivenessSocket listen(Path data, BooleanSupplier isAlive) throws IOException {
        var file = data.resolve(NAME);
        Files.deleteIfExists(file);
        var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(file));
        } catch (IOException e) {
            server.close();
            throw new IOException("cannot listen on " + file + ": " + e.getMessage(), e);
        }
        var socket = new LivenessSocket(file, server, isAlive);
        Thread.ofVirtual().name("liveness").start(socket::accept);
        return socket;
    }

    private void accept() {
        try {
            while (true) {
                var caller = server.accept();
                Thread.ofVirtual().name("liveness-answer").start(() -> answer(caller));
            }
        } catch (IOException e) {
            close(); // Closed, or out of file descriptors: a watchdog then probes over HTTP.
        }
    }

    private void answer(SocketChannel caller) {
        try (caller) {
            caller.write(ByteBuffer.wrap(new byte[] {isAlive.getAsBoolean() ? ALIVE : HUNG}));
        } catch (IOException e) {
            // The watchdog did not wait for the response.
        }
    }

    /// Returns whether the node with this data directory is alive; false if it does not respond within the timeout.
    /// Returns empty if nothing is listening: the node is starting, has exited, or is a version without this
    /// socket.
    public static Optional<Boolean> probe(Path data, Duration timeout) throws InterruptedException {
        var answer = new FutureTask<>(() -> read(data.resolve(NAME)));
        var asking = Thread.ofVirtual().name("liveness-question").start(answer);
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return Optional.of(false);
        } catch (ExecutionException e) {
            return Optional.empty();
        } finally {
            asking.interrupt();
        }
    }

    private static Optional<Boolean> read(Path file) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            var answer = ByteBuffer.allocate(1);
            return channel.read(answer) == 1 ? Optional.of(answer.get(0) == ALIVE) : Optional.empty();
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // The next start deletes the socket file.
        }
    }
}
