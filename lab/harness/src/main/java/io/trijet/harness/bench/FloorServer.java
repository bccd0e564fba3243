// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/// A baseline server, the *floor*, that does only the work needed for three fsynced replicas; `bench --floor` compares
/// a broker with it. It has no checksum, index or consensus.
///
/// For each log, three threads each receive a stream of bytes from a socket, overwrite a preallocated file with it,
/// fsync, and respond with the number of bytes stored so far. The first one passes its stream on to the other two, and
/// waits for both. Arguments: the loopback port of the harness, the directory for the files, and `FloorOptions`.
///
/// Each log connects to the harness, and the program exits when these connections close. They carry the plain stream of
/// bodies. With the official client, they only carry the port on which the log listens, and `FloorResponses` responds.
public final class FloorServer {
    private static final int FILE_BYTES = 32 << 20;
    static final int MEBIBYTES_PER_LOG = 3 * (FILE_BYTES >> 20);
    private static final int BUFFER_BYTES = 1 << 20;

    private final List<SocketChannel> followers;
    private final long roundNanos;
    private final FileChannel file;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer count = ByteBuffer.allocateDirect(Long.BYTES);
    private long storedBytes;

    private FloorServer(List<SocketChannel> followers, int roundMillis, Path path) throws IOException {
        this.followers = followers;
        roundNanos = TimeUnit.MILLISECONDS.toNanos(roundMillis);
        file = FileChannel.open(path, CREATE_NEW, WRITE, DELETE_ON_CLOSE);
        while (file.position() < FILE_BYTES) file.write(bytes.clear());
        file.force(true);
    }

    public static void main(String[] arguments) {
        var harness = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        var options = FloorOptions.ofArguments(List.of(arguments).subList(2, arguments.length));
        try {
            for (int log = 0; log < options.logs(); log++) startLog(harness, Path.of(arguments[1]), log, options);
        } catch (IOException e) {
            // The threads of the logs that have started would keep the process alive.
            System.err.println(e);
            System.exit(1);
        }
    }

    private static void startLog(InetSocketAddress harness, Path directory, int log, FloorOptions options)
            throws IOException {
        var followers = new ArrayList<SocketChannel>();
        try (var listener = listen()) {
            for (var name : List.of("second-" + log, "third-" + log)) {
                followers.add(SocketChannel.open(listener.getLocalAddress())
                        .setOption(StandardSocketOptions.TCP_NODELAY, true));
                var source = listener.accept();
                var follower = new FloorServer(List.of(), 0, directory.resolve(name));
                Thread.ofPlatform()
                        .name(name)
                        .daemon()
                        .start(() -> follower.serve(source, _ -> follower.storedCount()));
            }
        }
        var leader = new FloorServer(followers, options.roundMillis(), directory.resolve("first-" + log));
        var connection = SocketChannel.open(harness);
        var thread = Thread.ofPlatform().name("first-" + log);
        if (options.isOfficial()) leader.listenForClients(thread, connection);
        else thread.start(() -> leader.serve(connection, _ -> leader.storedCount()));
    }

    private void listenForClients(Thread.Builder.OfPlatform thread, SocketChannel harness) throws IOException {
        var listener = listen();
        writeAll(
                harness, count.clear().putLong(listener.socket().getLocalPort()).flip());
        thread.daemon().start(() -> serveClients(listener));
        Thread.ofPlatform().name("harness").start(() -> awaitClose(harness));
    }

    /// Serves one connection at a time, since the client has only one to each broker.
    private void serveClients(ServerSocketChannel listener) {
        try (listener) {
            while (true) serve(listener.accept(), new FloorResponses()::to);
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    private static void awaitClose(SocketChannel harness) {
        try (harness) {
            harness.read(ByteBuffer.allocate(1));
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    static ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /// Stores and acknowledges the bytes from one connection. A failure closes the socket, which stops the replica
    /// or client that is waiting on it.
    private void serve(SocketChannel source, UnaryOperator<ByteBuffer> responder) {
        try (source) {
            source.setOption(StandardSocketOptions.TCP_NODELAY, true);
            while (source.read(bytes.clear()) >= 0) {
                long began = System.nanoTime();
                store(bytes.flip());
                writeAll(source, responder.apply(bytes.rewind()));
                LockSupport.parkNanos(began + roundNanos - System.nanoTime());
            }
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    private ByteBuffer storedCount() {
        return count.clear().putLong(storedBytes).flip();
    }

    private void store(ByteBuffer received) throws IOException {
        storedBytes += received.limit();
        for (var follower : followers) writeAll(follower, received.rewind());
        if (file.position() + received.limit() > FILE_BYTES) file.position(0);
        received.rewind();
        while (received.hasRemaining()) file.write(received);
        file.force(false);
        for (var follower : followers) while (readCount(follower, count) < storedBytes) {}
    }

    static void writeAll(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) channel.write(bytes);
    }

    static long readCount(SocketChannel channel, ByteBuffer count) throws IOException {
        count.clear();
        while (count.hasRemaining()) if (channel.read(count) < 0) throw new EOFException("the floor program has ended");
        return count.getLong(0);
    }
}
