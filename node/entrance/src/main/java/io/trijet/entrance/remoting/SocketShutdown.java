// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.Channel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shuts a socket down by a direct system call, without the event loop that owns it, which may
/// be blocked. The loop still owns the socket and closes it when it runs again.
///
/// Not possible for sockets of the fallback transport (`nio`): they stay open until the loop runs again.
final class SocketShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(SocketShutdown.class);

    private SocketShutdown() {}

    /// Shuts down a connection's output, so that the peer sees the end of the stream.
    static void ofOutput(Channel connected) {
        apply(connected, socket -> socket.shutdown(false, true));
    }

    /// Resets a connection, so that the peer sees an error.
    static void reset(Channel connected) {
        apply(connected, Socket::disconnect);
    }

    /// Shuts down a listening socket, so that the kernel refuses new connections.
    static void ofListening(Channel listening) {
        apply(listening, socket -> socket.shutdown(true, true));
    }

    private interface SystemCall {
        void on(Socket socket) throws IOException;
    }

    private static void apply(Channel channel, SystemCall call) {
        if (!(channel instanceof UnixChannel unix) || !(unix.fd() instanceof Socket socket)) return;
        try {
            call.on(socket);
        } catch (IOException e) {
            // This node or the peer has already closed the socket.
            LOG.debug("socket shutdown failed channel={}", channel, e);
        }
    }
}
