// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionListener;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Manages the open connections of one HTTP server, so that no peer can hold one for long by sending a partial request
/// or not reading its response.
///
/// Such a connection is closed at its deadline. In addition, when the last free connection is taken, the one that has
/// waited longest for its peer is closed. A caller is therefore locked out only while all connections are busy with
/// requests.
///
/// Each connection is owned by the thread that serves it; a dedicated thread checks the deadlines.
public final class HttpConnections implements ServerConnectionSelector, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final Limits limits;
    private final Runnable whenClosed;
    private final ServerConnectionSelector http1;
    private final Set<PeerWait> open = ConcurrentHashMap.newKeySet();
    private final Thread deadlines = Thread.ofVirtual().name("http-deadlines").unstarted(this::watch);

    /// The connection limit and timeouts. `connections` is the maximum number of open connections. `idle` is the
    /// time allowed until a request's first byte, and `request` the time from its first to its last byte. Writing a
    /// response may take `answer`, plus one second for every `answerBytesPerSecond` bytes.
    public record Limits(int connections, Duration idle, Duration request, Duration answer, int answerBytesPerSecond) {
        public static Limits standard(int connections) {
            return new Limits(
                    connections, Duration.ofMinutes(2), Duration.ofSeconds(10), Duration.ofSeconds(10), 64 * 1024);
        }

        Duration answer(long bytes) {
            return answer.plusSeconds(bytes / answerBytesPerSecond);
        }
    }

    private HttpConnections(Limits limits, Runnable whenClosed) {
        this.limits = limits;
        this.whenClosed = whenClosed;
        this.http1 = Http1ConnectionSelector.builder()
                .config(Http1Config.builder().addReceiveListener(new Requests()).build())
                .build();
    }

    /// Manages the connections of `server`, which is not started yet. `whenClosed` runs for each connection
    /// that is closed because its peer was too slow.
    public static HttpConnections of(WebServerConfig.Builder server, Limits limits, Runnable whenClosed) {
        var connections = new HttpConnections(limits, whenClosed);
        // Otherwise Helidon also uses its own selector, which waits for the first byte without a deadline.
        server.protocolsDiscoverServices(false)
                .addConnectionSelector(connections)
                .maxTcpConnections(limits.connections())
                .idleConnectionTimeout(limits.idle());
        connections.deadlines.start();
        return connections;
    }

    /// Passes the details of each request to its connection.
    private static final class Requests implements Http1ConnectionListener {
        @Override
        public void prologue(ConnectionContext context, HttpPrologue prologue) {
            if (context instanceof TimedContext timed) timed.begin(prologue.method());
        }

        @Override
        public void headers(ConnectionContext context, Headers headers) {
            if (context instanceof TimedContext timed) timed.begin(headers);
        }
    }

    @Override
    public int bytesToIdentifyConnection() {
        return http1.bytesToIdentifyConnection();
    }

    @Override
    public Support supports(BufferData data) {
        return http1.supports(data);
    }

    @Override
    public Set<String> supportedApplicationProtocols() {
        return http1.supportedApplicationProtocols();
    }

    @Override
    public ServerConnection connection(ConnectionContext context) {
        var wait = new PeerWait();
        open.add(wait);
        makeRoom(0);
        var timed = new TimedContext(context, wait, limits);
        var connection = new TimedConnection(http1.connection(timed), () -> open.remove(wait));
        timed.servedBy(connection::canInterrupt);
        return connection;
    }

    /// At the connection limit, closes the connection that has waited longest for its peer, provided it has waited
    /// more than `minNanos`.
    private void makeRoom(long minNanos) {
        if (open.size() < limits.connections()) return;
        long now = System.nanoTime();
        open.stream()
                .filter(wait -> wait.waitedNanos(now) > minNanos)
                .max(Comparator.comparingLong(wait -> wait.waitedNanos(now)))
                .ifPresent(this::close);
    }

    private void close(PeerWait wait) {
        if (wait.abort()) whenClosed.run();
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                long now = System.nanoTime();
                open.stream().filter(wait -> wait.isOverdue(now)).forEach(this::close);
                // The newest connection, or one that has just sent a response, may have started to wait
                // only after the limit was reached.
                makeRoom(INTERVAL.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        deadlines.interrupt();
    }
}
