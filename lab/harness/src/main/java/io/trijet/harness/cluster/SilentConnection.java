// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/// A connection to a node that sends no requests, like the many that untrusted peers may open. Owned by one thread.
public final class SilentConnection implements Closeable {
    private final SocketChannel channel;

    private SilentConnection(SocketChannel channel) {
        this.channel = channel;
    }

    /// Connects to `address` within the given timeout.
    public static SilentConnection open(Address address, Duration timeout) throws IOException {
        var channel = SocketChannel.open();
        try {
            var target = new InetSocketAddress(RemotingClient.host(address), address.port());
            channel.socket().connect(target, (int) timeout.toMillis());
            channel.configureBlocking(false);
            return new SilentConnection(channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /// Writes bytes that do not form a complete request. Ignores the error if the node has closed the connection.
    public void write(byte[] bytes) {
        try {
            channel.write(ByteBuffer.wrap(bytes));
        } catch (IOException e) {
            // The caller detects a closed connection with `isOpen`.
        }
    }

    /// Returns whether the connection is still open, by trying a non-blocking read. The read cannot swallow data,
    /// because the node has no request to respond to.
    public boolean isOpen() {
        try {
            return channel.read(ByteBuffer.allocate(1)) >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
