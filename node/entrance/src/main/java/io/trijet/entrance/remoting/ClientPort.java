// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.runtime.metrics.ServerMetric;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One listening address for clients, which can be closed and reopened.
///
/// Owned by one event loop. While it is closed there is no socket, so the kernel refuses connections at once. If the
/// port is in use when it should reopen, the bind is retried until it succeeds. A node without the port still votes and
/// holds data, so it keeps running and reports the problem.
final class ClientPort {
    static final Duration REBIND_INTERVAL = Duration.ofMillis(100);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ClientPort.class);

    private final Address address;
    private final ServerBootstrap bootstrap;
    private final EventLoop owner;
    private final Meter meter;
    /// The listening socket; null while closed. Also read by the thread that calls `cutOff`.
    private volatile @Nullable Channel socket;

    private boolean isWanted = true;
    private boolean isCutOff;
    private boolean hasEnded;
    private boolean isBinding;
    private volatile Optional<String> bindError = Optional.empty();

    /// Wraps a socket that is already bound to `address`, which must contain the actual port number.
    ClientPort(Address address, Channel socket, ServerBootstrap bootstrap, EventLoop owner, Meter meter) {
        this.address = address;
        this.socket = socket;
        this.bootstrap = bootstrap;
        this.owner = owner;
        this.meter = meter;
    }

    /// Returns the reason if the port should be open but could not be reopened. Thread-safe.
    Optional<String> bindError() {
        return bindError;
    }

    /// Closes the port until `open` is called. Thread-safe.
    void shut() {
        owner.execute(() -> {
            isWanted = false;
            bindError = Optional.empty();
            closeSocket();
        });
    }

    /// Reopens the port after `shut`. Thread-safe.
    void open() {
        owner.execute(() -> {
            isWanted = !hasEnded;
            bind();
        });
    }

    /// Makes the kernel refuse connections even if the port's own loop is blocked. Thread-safe.
    void cutOff() {
        var open = socket;
        if (open != null) SocketShutdown.ofListening(open);
        owner.execute(() -> {
            isCutOff = true;
            closeSocket();
        });
    }

    /// Reopens the port after `cutOff`, unless it was also closed by `shut`. Thread-safe.
    void restore() {
        owner.execute(() -> {
            isCutOff = false;
            bind();
        });
    }

    /// Closes the port permanently. The result completes once the socket is closed, or after a timeout. Thread-safe.
    CompletableFuture<Boolean> end() {
        var closed = new CompletableFuture<Boolean>();
        owner.execute(() -> {
            hasEnded = true;
            isWanted = false;
            var open = socket;
            socket = null;
            if (open == null) closed.complete(true);
            else open.close().addListener(_ -> closed.complete(true));
        });
        return closed.completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void bind() {
        if (!isWanted || isCutOff || isBinding || socket != null) return;
        isBinding = true;
        var binding = bootstrap.bind(address.host(), address.port());
        binding.addListener(_ -> owner.execute(() -> bound(binding.channel(), Optional.ofNullable(binding.cause()))));
    }

    private void bound(Channel channel, Optional<Throwable> failure) {
        isBinding = false;
        if (failure.isPresent()) {
            notBound(failure.get());
            return;
        }
        bindError = Optional.empty();
        socket = channel;
        if (isWanted && !isCutOff) LOG.info("client port reopened address={}", address);
        else closeSocket();
    }

    private void notBound(Throwable why) {
        if (!isWanted) return;
        meter.add(ServerMetric.CLIENT_PORTS_NOT_OPENED, 1);
        if (bindError.isEmpty())
            LOG.warn("client port cannot be reopened yet, retrying address={} reason=\"{}\"", address, why.toString());
        bindError = Optional.of("the client port " + address + " cannot be reopened: " + why.getMessage());
        var _ = owner.schedule(this::bind, REBIND_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void closeSocket() {
        var open = socket;
        socket = null;
        if (open != null) {
            var _ = open.close();
        }
    }
}
