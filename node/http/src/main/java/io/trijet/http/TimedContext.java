// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.Method;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.ServerConnectionException;
import io.trijet.http.HttpConnections.Limits;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Helidon's view of a connection, with a deadline for each read and write. The connection is closed if the caller
/// requests it, or sends something that is not a request. Owned by the connection's thread.
final class TimedContext implements ConnectionContext {
    private final ConnectionContext context;
    private final PeerWait wait;
    private final Limits limits;
    private final DataReader reader = DataReader.create(this::read);
    private final AnswerWriter writer;
    /// The deadline for receiving the rest of the current request; empty until its first byte arrives.
    private OptionalLong requestDeadlineNanos = OptionalLong.empty();
    private BooleanSupplier awaitsRequest = () -> false;
    /// Whether the caller uses HTTP/1.0.
    private boolean isHttp10;
    /// Whether the current request is the last one on this connection.
    private boolean isLast;

    TimedContext(ConnectionContext context, PeerWait wait, Limits limits) {
        this.context = context;
        this.wait = wait;
        this.limits = limits;
        this.writer = new AnswerWriter(context.dataWriter(), wait, limits);
    }

    /// Sets the function that reports whether Helidon is waiting for the first line of a request.
    void servedBy(BooleanSupplier awaitsRequest) {
        this.awaitsRequest = awaitsRequest;
    }

    /// Called once a request's first line was read.
    void begin(Method method) {
        if (isLast) throw new CloseConnectionException("the caller asked to close the connection");
        boolean isHead = method.equals(Method.HEAD);
        writer.begin(isHead ? AnswerForm.WITHOUT_BODY : isHttp10 ? AnswerForm.WITHOUT_CHUNKS : AnswerForm.WHOLE);
    }

    /// Called once a request's headers were read.
    void begin(Headers headers) {
        isLast = headers.all(HeaderNames.CONNECTION, List::of).stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .anyMatch(option -> option.strip().equalsIgnoreCase("close"));
    }

    /// Reads the next bytes. Returns null at the end of the stream, as Helidon expects.
    private byte @Nullable [] read() {
        // Any bytes left after the last request are a body that its route did not read.
        if (isLast && awaitsRequest.getAsBoolean()) return null;
        if (!awaitsRequest.getAsBoolean() || reader.available() > 0) return receive();
        var start = RequestStart.NOTHING;
        do {
            var more = receive();
            if (more == null) return null;
            start = start.with(more);
            if (!start.isPossible()) return null;
        } while (start.isPartial());
        isHttp10 = start.isHttp10();
        return (isHttp10 ? start.toHttp11(localHost()) : start).bytes();
    }

    /// Returns the connection's local address as `host:port` in URL syntax.
    private String localHost() {
        var here = (InetSocketAddress) context.localPeer().address();
        var ip = here.getAddress().getHostAddress();
        int zone = ip.indexOf('%');
        var plain = zone < 0 ? ip : ip.substring(0, zone);
        return (plain.indexOf(':') < 0 ? plain : "[" + plain + "]") + ":" + here.getPort();
    }

    private byte @Nullable [] receive() {
        // Once a response is written, further bytes belong to the next request, which may be partly buffered
        // already.
        if (writer.hasWritten()) requestDeadlineNanos = OptionalLong.empty();
        if (requestDeadlineNanos.isEmpty() && reader.available() > 0) requestDeadlineNanos = deadline();
        var timeout = requestDeadlineNanos.isEmpty()
                ? limits.idle()
                : Duration.ofNanos(requestDeadlineNanos.getAsLong() - System.nanoTime());
        wait.begin(timeout);
        try {
            return context.serverSocket().get();
        } catch (UncheckedIOException e) {
            throw new ServerConnectionException("cannot read from the peer", e);
        } finally {
            wait.end();
            if (requestDeadlineNanos.isEmpty()) requestDeadlineNanos = deadline();
        }
    }

    private OptionalLong deadline() {
        return OptionalLong.of(System.nanoTime() + limits.request().toNanos());
    }

    @Override
    public DataReader dataReader() {
        return reader;
    }

    @Override
    public DataWriter dataWriter() {
        return writer;
    }

    @Override
    public ListenerContext listenerContext() {
        return context.listenerContext();
    }

    @Override
    public ExecutorService executor() {
        return context.executor();
    }

    @Override
    public Router router() {
        return context.router();
    }

    @Override
    public Optional<ProxyProtocolData> proxyProtocolData() {
        return context.proxyProtocolData();
    }

    @Override
    public HelidonSocket serverSocket() {
        return context.serverSocket();
    }

    @Override
    public PeerInfo remotePeer() {
        return context.remotePeer();
    }

    @Override
    public PeerInfo localPeer() {
        return context.localPeer();
    }

    @Override
    public boolean isSecure() {
        return context.isSecure();
    }

    @Override
    public String socketId() {
        return context.socketId();
    }

    @Override
    public String childSocketId() {
        return context.childSocketId();
    }
}
