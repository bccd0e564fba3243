// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.trijet.config.RemotingLimits;
import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.entrance.remoting.ClientChannel.Counts;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Meter;
import io.trijet.environment.Tuning;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.buffer.ClientPortMemory;
import io.trijet.runtime.buffer.ConnectionMemory;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import io.trijet.runtime.tls.PortTls;
import io.trijet.runtime.tls.TlsMode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All listening ports for clients, the shards' and the name server's, with common limits. `shut` rejects clients until
/// `open`; `cutOff` does the same while an event loop is blocked, until `restore`.
public final class Listener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    /// The estimated heap size of a socket and its remoting handlers.
    private static final int CONNECTION_BYTES = 2 << 10;

    private final EventLoops loops;
    private final RemotingLimits limits;
    private final LongSupplier openFiles;
    private final PortTls tls;
    private final FrameHandler handler;
    private final Counts counts;
    private final ClientPortMemory memory;
    private final InFlightLimit inFlight;
    private final Map<EventLoop, ClientChannels> clients = new LinkedHashMap<>();
    private final AtomicInteger open = new AtomicInteger();
    private final List<ClientPort> ports = new CopyOnWriteArrayList<>();
    private final Set<NettyConnection> connections = ConcurrentHashMap.newKeySet();
    private final Set<ConnectionGate> gates = ConcurrentHashMap.newKeySet();
    private volatile int shardCount = 1;
    private volatile boolean isShut;
    private volatile boolean isCutOff;

    /// Creates a listener without ports. `openFiles` supplies the process's current limit of open files.
    public Listener(
            EventLoops loops,
            RemotingLimits limits,
            LongSupplier openFiles,
            PortTls tls,
            FrameHandler handler,
            Clock clock,
            Meter meter,
            MemoryBudget memory) {
        this.inFlight = new InFlightLimit(clock, memory, Tuning.STANDARD);
        this.loops = loops;
        this.limits = limits;
        this.openFiles = openFiles;
        this.tls = tls;
        this.handler = handler;
        this.counts = new Counts(meter, new RejectionLog(LOG, clock));
        this.memory = new ClientPortMemory(memory, meter, counts.refusals());
        for (var each : loops.group()) {
            var loop = (SingleThreadEventLoop) each;
            clients.put(loop, new ClientChannels(loop, new FairScheduler(clock, FairScheduler.Passes.of(loop)), clock));
        }
    }

    /// Leaves file descriptors for this many shards from now on. Existing connections stay open. Thread-safe.
    public void reserveFilesFor(int shardCount) {
        this.shardCount = shardCount;
    }

    /// Returns an explanation if the open-file limit allows fewer clients than `max-connections`.
    public Optional<String> shortage() {
        long max = limits.connectionsWith(openFiles.getAsLong(), shardCount);
        return max < limits.connections() ? Optional.of(limitText(max)) : Optional.empty();
    }

    private String limitText(long max) {
        if (max == limits.connections()) return max + " connections (max-connections)";
        long allowed = openFiles.getAsLong();
        long reserved = limits.filesReserved(allowed, shardCount);
        long needed = limits.filesNeeded(shardCount);
        return max + " connections: the process may open " + allowed + " files (ulimit -n) and reserves " + reserved
                + " for itself (files-kept)" + (reserved < needed ? "; with long logs it can need " + needed : "");
    }

    /// Listens on another address and returns the bound one (the port may have been 0).
    public Address listen(Address address) throws IOException {
        return listen(address, handler, loops.group());
    }

    /// Listens on an address with a dedicated frame handler, and runs its connections only on the given event
    /// loops.
    public Address listen(Address address, FrameHandler own, EventLoopGroup on) throws IOException {
        return listen(address, bootstrap(channel -> accept(channel, own, false), on));
    }

    /// Listens like `listen`, on a port of the VIP channel.
    public Address listenForVipChannel(Address address, FrameHandler own, EventLoopGroup on) throws IOException {
        return listen(address, bootstrap(channel -> accept(channel, own, true), on));
    }

    /// Listens on an address for a protocol other than remoting, such as gRPC. `setUp` is called for each accepted
    /// connection, on its event loop.
    public Address listenWith(Address address, BiConsumer<Channel, SendBacklog> setUp) throws IOException {
        Consumer<Channel> takeTurns = channel -> {
            var backlog = new SendBacklog();
            addGate(channel);
            channel.pipeline()
                    .addLast(new FairReader(
                            clientsOf(channel).turns(),
                            ConnectionMemory.of(channel),
                            backlog,
                            clientsOf(channel)::now));
            setUp.accept(channel, backlog);
        };
        return listen(address, bootstrap(takeTurns, loops.group()));
    }

    private void addGate(Channel channel) {
        var gate = new ConnectionGate(channel);
        channel.pipeline().addLast(gate);
        gates.add(gate);
        channel.closeFuture().addListener(_ -> gates.remove(gate));
        // Another thread may have closed the other gates just now.
        if (isShut || isCutOff) gate.close();
    }

    private ClientChannels clientsOf(Channel channel) {
        return Objects.requireNonNull(clients.get(channel.eventLoop()), "accepted on a foreign loop");
    }

    private Address listen(Address address, ServerBootstrap bootstrap) throws IOException {
        var bind = bootstrap.bind(address.host(), address.port()).awaitUninterruptibly();
        if (!bind.isSuccess()) {
            throw new IOException(
                    "cannot listen for clients on " + address + ": "
                            + bind.cause().getMessage(),
                    bind.cause());
        }
        int port = ((InetSocketAddress) bind.channel().localAddress()).getPort();
        var bound = new Address(address.host(), port);
        ports.add(new ClientPort(bound, bind.channel(), bootstrap, loops.group().next(), counts.meter()));
        return bound;
    }

    private ServerBootstrap bootstrap(Consumer<Channel> setUp, EventLoopGroup on) {
        int low = Math.max(1, limits.pauseBytes() / 4);
        return new ServerBootstrap()
                .group(on)
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(low, limits.pauseBytes()))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (!admits(channel) || !memory.open(channel).admitObjects(CONNECTION_BYTES)) return;
                        if (isProxy(channel)) awaitHeader(channel, setUp);
                        else setUp.accept(channel);
                    }
                });
    }

    private boolean isProxy(Channel channel) {
        var host = ProxyHeader.clientOf(channel).host();
        return limits.proxies().stream().anyMatch(range -> range.contains(host));
    }

    /// Waits for the PROXY header and then sets up the connection, unless the node has started to reject clients
    /// meanwhile.
    private void awaitHeader(Channel channel, Consumer<Channel> setUp) {
        ProxyHeader.expect(
                channel,
                limits.frameDeadline(),
                () -> {
                    if (!isShutOut(channel)) setUp.accept(channel);
                },
                why -> {
                    counts.meter().add(ServerMetric.CLIENT_PROXY_HEADERS_REFUSED, 1);
                    counts.refusals().rejected("client connection closed", channel.remoteAddress(), why);
                });
    }

    /// Returns true, and closes the connection, if clients are currently rejected.
    private boolean isShutOut(Channel channel) {
        if (!isShut && !isCutOff) return false;
        counts.meter().add(ServerMetric.CLIENTS_SHUT_OUT, 1);
        var _ = channel.close();
        return true;
    }

    /// Closes the ports and all connections, so that clients fail fast and try another node. Thread-safe.
    public void shut() {
        // Set first, so that a connection being accepted is either rejected or closed with the others.
        isShut = true;
        ports.forEach(ClientPort::shut);
        clients.forEach((loop, ofLoop) -> loop.execute(ofLoop::shutOut));
        gates.forEach(ConnectionGate::close);
    }

    /// Reopens the ports, each as soon as it is free. Thread-safe.
    public void open() {
        isShut = false;
        ports.forEach(ClientPort::open);
    }

    /// Refuses new connections and ends the existing ones, without relying on the event loops.
    /// Called when a loop is blocked. Unless other nodes can take over, gRPC connections stay open, so that
    /// their calls wait for the loop. Thread-safe.
    public void cutOff(boolean canOthersTakeOver) {
        isCutOff = true;
        ports.forEach(ClientPort::cutOff);
        connections.forEach(NettyConnection::cutOff);
        if (canOthersTakeOver) gates.forEach(ConnectionGate::cutOff);
        counts.meter().add(ServerMetric.EVENT_LOOPS_BLOCKED, 1);
    }

    /// Reopens the ports after `cutOff`, unless they were also closed by `shut`. Called when the event loops are no
    /// longer blocked. Thread-safe.
    public void restore() {
        isCutOff = false;
        ports.forEach(ClientPort::restore);
    }

    /// Returns the reason if a port should be open but could not be reopened. Thread-safe.
    public Optional<String> trouble() {
        return ports.stream()
                .map(ClientPort::bindError)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Counts a new connection, and returns whether it is accepted. Closes it if the connection limit is exceeded
    /// or the node currently rejects clients. Runs on the connection's event loop.
    private boolean admits(Channel channel) {
        int count = open.incrementAndGet();
        counts.meter().set(ServerMetric.CLIENT_CONNECTIONS, count);
        channel.closeFuture()
                .addListener(_ -> counts.meter().set(ServerMetric.CLIENT_CONNECTIONS, open.decrementAndGet()));
        if (isShutOut(channel)) return false;
        long max = limits.connectionsWith(openFiles.getAsLong(), shardCount);
        if (count > max) {
            counts.meter().add(ServerMetric.CLIENT_CONNECTIONS_REFUSED, 1);
            var why = "already " + limitText(max);
            counts.refusals().rejected("client connection rejected", channel.remoteAddress(), why);
            var _ = channel.close();
            return false;
        }
        return true;
    }

    private void accept(Channel channel, FrameHandler own, boolean isVipChannel) {
        var ofLoop = clientsOf(channel);
        var outbox = loops.outbox(channel);
        var connection = new NettyConnection(channel, outbox, inFlight.newWindow(), isVipChannel);
        connections.add(connection);
        channel.closeFuture().addListener(_ -> connections.remove(connection));
        tls.accept(channel, () -> plain(channel));
        channel.pipeline().addLast(new ClientChannel(limits, own, ofLoop, connection, outbox, counts));
        // Another loop may have blocked just now.
        if (isCutOff) connection.cutOff();
    }

    private void plain(Channel channel) {
        if (tls.mode() == TlsMode.PERMISSIVE) {
            counts.meter().add(ServerMetric.CLIENT_PLAIN_ACCEPTED, 1);
            return;
        }
        counts.meter().add(ServerMetric.CLIENT_PLAIN_REFUSED, 1);
        counts.refusals()
                .rejected(
                        "client connection closed",
                        channel.remoteAddress(),
                        "this port requires TLS: start the client with tls.enable=true");
    }

    /// Returns whether any client is connected. Thread-safe.
    public boolean hasClients() {
        return open.get() > 0;
    }

    /// Stops accepting connections. Existing connections stay open. Must not be called on an event loop.
    public void stopAccepting() {
        endPorts().join();
    }

    /// Stops accepting connections, and then disconnects the clients that overlook a normal close. In that order, they
    /// cannot reconnect to this node. Thread-safe.
    public void disconnectOlderClients() {
        var _ = endPorts().thenRun(this::announceStop);
    }

    private CompletableFuture<Void> endPorts() {
        return CompletableFuture.allOf(ports.stream().map(ClientPort::end).toArray(CompletableFuture[]::new));
    }

    private void announceStop() {
        connections.forEach(NettyConnection::announceStop);
    }

    /// Stops accepting connections, and prepares the existing ones for being closed with their event loops.
    @Override
    public void close() {
        stopAccepting();
        announceStop();
    }
}
