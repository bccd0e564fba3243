// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.relay;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A TCP proxy between two members: listens on its own port, and forwards each connection to its target member.
///
/// Closing one end closes the other immediately, so a crash is detected as quickly as without the relay. Two virtual
/// threads per connection.
final class Relay implements AutoCloseable {
    static final int PIECE_BYTES = 64 * 1024;

    private static final Logger LOG = System.getLogger(Relay.class.getName());
    private static final int CONNECTS_WITHIN_MILLIS = 1_000;
    /// The connection limit. A pair of members needs one connection, and a few more while reconnecting.
    private static final int MAXIMUM_LINKS = 16;

    private final InetSocketAddress target;
    private final Diallers diallers;
    private final ServerSocket listener;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();

    /// The fault injectors of a proxied connection: `forth` for the bytes that the connecting member sends, and
    /// `back` for those that it receives.
    record Flows(Flow forth, Flow back) {}

    /// Selects the `Flows` (the injected faults for both directions) that apply to an accepted connection.
    interface Diallers {
        Flows flows(Socket accepted) throws IOException;
    }

    /// An accepted connection, and the connection to the target that it is forwarded to.
    private record Link(Socket near, Socket far) {
        boolean isOpen() {
            return !near.isClosed() && !far.isClosed();
        }

        void close() {
            try {
                near.close();
                far.close();
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "relay: close failed", e);
            }
        }
    }

    private Relay(InetSocketAddress target, Diallers diallers) throws IOException {
        this.target = target;
        this.diallers = diallers;
        this.listener = new ServerSocket(0, MAXIMUM_LINKS, InetAddress.getLoopbackAddress());
    }

    /// Starts a TCP proxy to `target`. The flow `forth` injects faults into the traffic to the target, and `back`
    /// into the traffic from it.
    static Relay start(InetSocketAddress target, Flow forth, Flow back) throws IOException {
        var flows = new Flows(forth, back);
        return start(target, _ -> flows);
    }

    /// Starts a TCP proxy to `target` that several members can share. The callback `diallers` selects the injected
    /// faults for each accepted connection.
    static Relay start(InetSocketAddress target, Diallers diallers) throws IOException {
        var relay = new Relay(target, diallers);
        Thread.ofVirtual().name("relay-" + relay.port()).start(relay::accept);
        return relay;
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                var near = listener.accept();
                Thread.ofVirtual().name("relay-link").start(() -> open(near));
            } catch (IOException e) {
                if (!listener.isClosed()) LOG.log(Level.WARNING, "relay: accept failed", e);
            }
        }
    }

    /// Connects to the target and forwards bytes in both directions. Closes the accepted connection if the target
    /// is unreachable.
    private void open(Socket near) {
        var link = new Link(near, new Socket());
        if (links.size() >= MAXIMUM_LINKS) {
            link.close();
            return;
        }
        links.add(link);
        try {
            var flows = diallers.flows(near);
            link.far().connect(target, CONNECTS_WITHIN_MILLIS);
            near.setTcpNoDelay(true);
            link.far().setTcpNoDelay(true);
            Thread.ofVirtual().name("relay-back").start(() -> pump(link, link.far(), near, flows.back()));
            pump(link, near, link.far(), flows.forth());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "relay: member unreachable", e);
        } finally {
            link.close();
            links.remove(link);
        }
    }

    private static void pump(Link link, Socket from, Socket to, Flow flow) {
        var piece = new byte[PIECE_BYTES];
        try (var in = from.getInputStream();
                var out = to.getOutputStream()) {
            for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
                flow.pass(link::isOpen);
                out.write(piece, 0, length);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "relay: link closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            link.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var link : links) link.close();
    }
}
