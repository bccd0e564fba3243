// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.Channel;
import io.netty.channel.SingleThreadEventLoop;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Meter;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.runtime.HandshakeSide.Acceptor;
import io.trijet.runtime.HandshakeSide.Dialler;
import io.trijet.runtime.MemberFrame.Received;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import io.trijet.runtime.tls.ChannelBinding;
import io.trijet.runtime.tls.PortTls;
import io.trijet.runtime.tls.TlsMode;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The network between members: one TCP connection per pair, dialled by the member whose name sorts first.
///
/// Links, handshakes and frames are owned by one event loop; the methods of `Network` are thread-safe. A message is
/// delivered unchanged or lost, and only authenticated members can send one. If a member connects again, its new
/// connection replaces the old one after authentication.
public final class TcpNetwork implements Network, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpNetwork.class);
    private final MemberSockets sockets;
    private final EventLoops loops;
    private final SingleThreadEventLoop loop;
    private final Executor inbox;
    private final MemberAddresses addresses;
    private final PortTls tls;
    private final ClusterSecret secret;
    private final MemberLimits limits;
    private final MemberMemory memory;
    private final Meter meter;
    private final RejectionLog rejections;
    private final SecureRandom random = new SecureRandom();
    /// The link to each other member. Modified only on the network's loop.
    private final Map<NodeId, MemberLink> links = new ConcurrentSkipListMap<>();
    private final ChannelReceivers receivers;
    private final JoinConnections joins;
    private volatile boolean isMuted;
    private int unauthenticated;
    private boolean closed;
    private boolean dials;
    private boolean isOpen;
    private @Nullable Channel server;

    public TcpNetwork(
            EventLoops loops,
            MemberAddresses addresses,
            PortTls tls,
            MemberLimits limits,
            Clock clock,
            Meter meter,
            MemoryBudget budget) {
        this.loops = loops;
        this.loop = loops.first();
        this.inbox = loops.inboxOf(loop);
        this.sockets = new MemberSockets(loops, loop, limits);
        this.addresses = addresses;
        this.tls = tls;
        this.secret = addresses.secret().orElseGet(ClusterSecret::none);
        this.limits = limits;
        this.memory = new MemberMemory(budget);
        this.meter = meter;
        this.rejections = new RejectionLog(LOG, clock);
        this.receivers = new ChannelReceivers(meter, limits.outboundBytes() / 2, memory);
        this.joins = new JoinConnections(addresses, limits);
        addresses.members().forEach((node, address) -> {
            if (!node.equals(addresses.self())) links.put(node, new MemberLink(node, address, limits));
        });
    }

    /// Binds the port and returns the bound address (the port may have been 0).
    public Address listen() throws IOException {
        var listen = addresses.listen();
        server = sockets.listen(listen, this::accept);
        return new Address(listen.host(), ((InetSocketAddress) server.localAddress()).getPort());
    }

    /// Starts connecting to the members whose names sort after this node's; the others connect to this node.
    /// Idempotent.
    public void dial() {
        loop.execute(() -> {
            if (!dials) links.values().stream().filter(this::dials).forEach(this::resolve);
            dials = true;
        });
    }

    /// Sets whether peers that are not in the configured member list may connect, provided they know the cluster
    /// secret. A joining node needs this, because its configured list may be out of date.
    public void open(boolean toAll) {
        loop.execute(() -> isOpen = toAll);
    }

    /// Opens or closes the connections to the configured members that this node uses to request to join the
    /// cluster. They carry only the `JOINING` channel.
    public void setJoining(boolean isJoining) {
        loop.execute(() -> {
            if (isJoining) joins.begin().forEach(this::resolve);
            else joins.end();
        });
    }

    private boolean dials(MemberLink link) {
        return addresses.self().compareTo(link.peer) < 0;
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        var link = channel.equals(JOINING) ? joins.find(to) : links.get(to);
        // A node without a link has left the cluster, or has not joined yet.
        if (link == null || isMuted || link.handedOverBytes.get() > limits.outboundBytes()) {
            meter.add(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
            return;
        }
        var name = channel.getBytes(StandardCharsets.UTF_8);
        assert name.length <= MemberFrame.MAX_CHANNEL_BYTES : "channel name too long: " + channel;
        if (loop.inEventLoop()) sendHere(link, name, head, body);
        else if (memory.mayCopy(head.byteSize() + body.byteSize()))
            handOver(link, name, ChannelReceivers.copyOf(head, body));
        else meter.add(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
    }

    private void handOver(MemberLink link, byte[] channel, MemorySegment message) {
        link.handedOverBytes.addAndGet(message.byteSize());
        memory.addCopies(message.byteSize());
        inbox.execute(() -> {
            try {
                sendHere(link, channel, message, MemorySegment.NULL);
            } finally {
                link.handedOverBytes.addAndGet(-message.byteSize());
                memory.addCopies(-message.byteSize());
            }
        });
    }

    /// Mutes or unmutes the network. While it is muted, all messages to members are dropped. Thread-safe.
    public void mute(boolean wanted) {
        isMuted = wanted;
    }

    private void sendHere(MemberLink link, byte[] channel, MemorySegment head, MemorySegment body) {
        var up = link.connection;
        if (up != null && up.send(channel, head, body)) {
            meter.add(ServerMetric.MEMBER_MESSAGES_SENT, 1);
            meter.add(ServerMetric.MEMBER_BYTES_SENT, head.byteSize() + body.byteSize());
        } else {
            meter.add(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
        }
    }

    @Override
    public void onReceive(String channel, Lane lane, Receiver receiver) {
        receivers.add(channel, lane, receiver);
        loop.execute(() -> {
            for (var link : links.values()) {
                if (link.connection != null) EventLoops.deliver(lane, () -> receiver.connected(link.peer));
            }
        });
    }

    @Override
    public long queuedBytes(NodeId to) {
        var link = links.get(to);
        return link == null ? 0 : link.queuedBytes();
    }

    /// Adds a member at the given address, unless it is already known. An address from the configuration therefore
    /// takes precedence, which lets an operator correct it after a machine has moved.
    @Override
    public void admit(NodeId member, Address address) {
        inbox.execute(() -> {
            if (member.equals(addresses.self()) || links.containsKey(member)) return;
            var link = new MemberLink(member, address, limits);
            links.put(member, link);
            if (dials && dials(link)) resolve(link);
        });
    }

    @Override
    public void dismiss(NodeId member) {
        inbox.execute(() -> {
            var link = links.remove(member);
            if (link == null) return;
            var up = link.connection;
            if (up == null) return;
            down(link, up);
            up.end();
        });
    }

    private boolean isMember(MemberLink link) {
        return links.get(link.peer) == link || joins.find(link.peer) == link;
    }

    /// Resolves the peer's host name and then connects. Resolves on another thread, so that slow DNS cannot block
    /// the loop.
    private void resolve(MemberLink link) {
        Thread.ofVirtual().name("resolve-" + link.peer).start(() -> {
            try {
                var address = InetAddress.getByName(link.address.host());
                loop.execute(() -> connect(link, new InetSocketAddress(address, link.address.port())));
            } catch (UnknownHostException e) {
                rejections.rejected("member not found node=" + link.peer, link.address, "unknown host");
                loop.execute(() -> dialLater(link));
            }
        });
    }

    private void connect(MemberLink link, InetSocketAddress address) {
        if (closed || !isMember(link)) return;
        sockets.connect(address, channel -> dialled(channel, link)).addListener(done -> {
            if (!done.isSuccess()) dialLater(link);
        });
    }

    private void dialled(Channel channel, MemberLink link) {
        if (link.usesTls(tls.mode())) tls.dial(channel);
        var nonce = nonce();
        int version = joins.find(link.peer) == link ? Handshake.JOIN : Handshake.VERSION;
        var hello = new Handshake.Hello(version, addresses.clusterId(), addresses.self(), link.peer, nonce);
        var side = new Dialler(secret, nonce, () -> ChannelBinding.of(channel), hello);
        channel.pipeline().addLast(new MemberConnection(side, limits, memory, loops, new Owner(link)));
    }

    private void dialLater(MemberLink link) {
        if (closed || !isMember(link)) return;
        long millis = link.nextBackoff(random.nextDouble()).toMillis();
        var _ = loop.schedule(() -> resolve(link), millis, TimeUnit.MILLISECONDS);
    }

    private void accept(Channel channel) {
        if (unauthenticated >= limits.unproven()) {
            meter.add(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
            rejections.rejected(
                    "member connection rejected", channel.remoteAddress(), "too many unauthenticated connections");
            var _ = channel.close();
            return;
        }
        unauthenticated++;
        tls.accept(channel, () -> plain(channel));
        var side = new Acceptor(
                secret,
                nonce(),
                () -> ChannelBinding.of(channel),
                addresses.clusterId(),
                addresses.self(),
                this::mayDial);
        channel.pipeline().addLast(new MemberConnection(side, limits, memory, loops, new Owner(null)));
    }

    private void plain(Channel channel) {
        if (tls.mode() == TlsMode.PERMISSIVE) return;
        meter.add(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
        rejections.rejected(
                "member connection rejected",
                channel.remoteAddress(),
                "plaintext connection, but member-tls = enforcing");
    }

    private boolean mayDial(NodeId node) {
        var link = links.get(node);
        return link == null ? isOpen : !dials(link);
    }

    private byte[] nonce() {
        var nonce = new byte[Handshake.NONCE_BYTES];
        random.nextBytes(nonce);
        return nonce;
    }

    /// Handles events of one connection, on the loop.
    private final class Owner implements MemberConnection.Owner {
        /// The link for which this node opened the connection; null for an incoming connection.
        private final @Nullable MemberLink dialled;

        Owner(@Nullable MemberLink dialled) {
            this.dialled = dialled;
        }

        @Override
        public void established(MemberConnection connection, NodeId peer) {
            if (dialled == null) unauthenticated--;
            if (connection.isJoin()) {
                boolean isOver = dialled != null && !isMember(dialled);
                if (isOver) connection.close();
                else joins.established(connection, peer);
                return;
            }
            // A peer that is admitted this way is never dialled, so its address is a placeholder.
            if (isOpen) links.putIfAbsent(peer, new MemberLink(peer, addresses.listen(), limits));
            var link = links.get(peer);
            if (link == null) connection.close(); // The member was removed during the handshake.
            else up(link, connection);
        }

        @Override
        public void received(MemberConnection connection, NodeId peer, Received message) {
            boolean isAllowed = !connection.isJoin() || message.channel().equals(JOINING);
            if (isAllowed) {
                receivers.deliver(peer, message);
                return;
            }
            rejected(connection, true, peer + " is not a member, but sent on channel " + message.channel());
            connection.close();
        }

        @Override
        public void closed(MemberConnection connection, @Nullable NodeId peer) {
            if (dialled == null && peer == null) unauthenticated--;
            var link = peer == null || connection.isJoin() ? null : links.get(peer);
            if (link != null) down(link, connection);
            if (peer != null && connection.isJoin()) joins.closed(connection, peer);
            if (dialled != null) dialLater(dialled);
        }

        @Override
        public void rejected(MemberConnection connection, boolean isAuthenticated, String why) {
            meter.add(isAuthenticated ? ServerMetric.MEMBER_FRAMES_REFUSED : ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
            rejections.rejected("member connection rejected", connection.remote(), why);
        }

        @Override
        public void silent(MemberConnection connection) {
            meter.add(ServerMetric.MEMBER_CONNECTIONS_SILENT, 1);
            LOG.info("member has gone silent, closing its connection remote={}", connection.remote());
        }
    }

    private void up(MemberLink link, MemberConnection connection) {
        var old = link.connection;
        link.connection = connection;
        link.onConnected();
        if (old != null) {
            meter.add(ServerMetric.MEMBER_CONNECTIONS_REPLACED, 1);
            old.close();
            receivers.report(receiver -> receiver.lost(link.peer));
        }
        connected("member connected", link);
        receivers.report(receiver -> receiver.connected(link.peer));
    }

    private void down(MemberLink link, MemberConnection connection) {
        if (link.connection != connection) return; // It was replaced, which has been reported.
        link.connection = null;
        connected("member lost", link);
        receivers.report(receiver -> receiver.lost(link.peer));
    }

    private void connected(String what, MemberLink link) {
        long count =
                links.values().stream().filter(each -> each.connection != null).count();
        meter.set(ServerMetric.MEMBER_CONNECTIONS, count);
        if (!closed) LOG.info("{} node={} member={} connected={}", what, addresses.self(), link.peer, count);
    }

    /// Closes all connections; the other members notice at once.
    @Override
    public void close() {
        if (loop.isShuttingDown()) return;
        if (server != null) server.close().awaitUninterruptibly();
        loop.submit(this::closeLinks).awaitUninterruptibly();
    }

    private void closeLinks() {
        closed = true;
        for (var link : links.values()) {
            var up = link.connection;
            if (up != null) up.close();
        }
        joins.end();
    }
}
