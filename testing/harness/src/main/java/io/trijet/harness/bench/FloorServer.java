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

/// The least work that three fsynced replicas need: the floor beside which `bench --floor` shows a broker. It has no
/// protocol, checksum or index.
///
/// For each log, three threads each receive a stream of bytes from a socket, overwrite a preallocated file with it,
/// fsync, and respond with the number of bytes stored so far. The first one passes its stream on to the other two, and
/// waits for both. Arguments: the loopback port of the client, the directory for the files, and the number of logs. It
/// exits when the client closes.
public final class FloorServer {
    private static final int FILE_BYTES = 32 << 20;
    static final int MEBIBYTES_PER_LOG = 3 * (FILE_BYTES >> 20);
    private static final int BUFFER_BYTES = 1 << 20;

    private final SocketChannel source;
    private final List<SocketChannel> followers;
    private final FileChannel file;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer count = ByteBuffer.allocateDirect(Long.BYTES);
    private long storedBytes;

    private FloorServer(SocketChannel source, List<SocketChannel> followers, Path path) throws IOException {
        this.source = source.setOption(StandardSocketOptions.TCP_NODELAY, true);
        this.followers = followers;
        file = FileChannel.open(path, CREATE_NEW, WRITE, DELETE_ON_CLOSE);
        while (file.position() < FILE_BYTES) file.write(bytes.clear());
        file.force(true);
    }

    public static void main(String[] arguments) {
        var client = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        try {
            for (int log = 0; log < Integer.parseInt(arguments[2]); log++) startLog(client, Path.of(arguments[1]), log);
        } catch (IOException e) {
            // The threads of the logs that have started would keep the process alive.
            System.err.println(e);
            System.exit(1);
        }
    }

    private static void startLog(InetSocketAddress client, Path directory, int log) throws IOException {
        var followers = new ArrayList<SocketChannel>();
        try (var listener = listen()) {
            for (var name : List.of("second-" + log, "third-" + log)) {
                followers.add(SocketChannel.open(listener.getLocalAddress())
                        .setOption(StandardSocketOptions.TCP_NODELAY, true));
                var follower = new FloorServer(listener.accept(), List.of(), directory.resolve(name));
                Thread.ofPlatform().name(name).daemon().start(follower::serve);
            }
        }
        var leader = new FloorServer(SocketChannel.open(client), followers, directory.resolve("first-" + log));
        Thread.ofPlatform().name("first-" + log).start(leader::serve);
    }

    static ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /// A failure closes the socket, which ends the replica or client that waits there.
    private void serve() {
        try (source) {
            while (source.read(bytes.clear()) >= 0) store(bytes.flip());
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    private void store(ByteBuffer received) throws IOException {
        storedBytes += received.limit();
        for (var follower : followers) writeAll(follower, received.rewind());
        if (file.position() + received.limit() > FILE_BYTES) file.position(0);
        received.rewind();
        while (received.hasRemaining()) file.write(received);
        file.force(false);
        for (var follower : followers) while (readCount(follower, count) < storedBytes) {}
        writeAll(source, count.clear().putLong(storedBytes).flip());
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
