// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Network;
import io.trijet.environment.Network.Receiver;
import io.trijet.environment.NodeId;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.tls.PortTls;
import io.trijet.runtime.tls.TestCertificates;
import io.trijet.runtime.tls.TlsMode;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TcpNetworkTest {
    private static final NodeId N0 = new NodeId("n0");
    private static final NodeId N1 = new NodeId("n1");
    private static final int FRAME_LIMIT = 200_000;
    /// If a handshake timed out at one end only, the other would report an extra connection.
    private static final MemberLimits LIMITS = withHandshakeDeadline(Duration.ofSeconds(30));

    private final List<AutoCloseable> open = new ArrayList<>();
    private final SortedMap<NodeId, Address> members = new TreeMap<>();
    private MemberLimits limits = LIMITS;
    private PortTls tls = PortTls.OFF;
    private MemoryBudget memory = MemoryBudget.standard();

    private static MemberLimits withHandshakeDeadline(Duration deadline) {
        return new MemberLimits(
                512,
                deadline,
                2,
                FRAME_LIMIT,
                1 << 20,
                Duration.ofSeconds(10),
                Duration.ofMillis(10),
                Duration.ofMillis(50));
    }

    @BeforeEach
    void choosePorts() {
        for (var node : List.of(N0, N1)) members.put(node, new Address("127.0.0.1", FreePort.next()));
    }

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) each.close();
    }

    private Address address(NodeId node) {
        return Objects.requireNonNull(members.get(node));
    }

    /// One member as a test sees it: what it hears is in `heard`.
    private final class Member implements AutoCloseable {
        final EventLoops loops = new EventLoops(1, new SystemClock(), 10, _ -> {});
        final CountingMeter meter = new CountingMeter();
        final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        final TcpNetwork network;

        Member(NodeId self, String secret) throws IOException {
            var address = address(self);
            var known = Optional.of(new ClusterSecret(secret.getBytes(StandardCharsets.UTF_8)));
            var addresses = new MemberAddresses("c1", self, address, members, known);
            network = new TcpNetwork(loops, addresses, tls, limits, new SystemClock(), meter, memory);
            network.onReceive("broker-a", loops.lane("broker-a"), receiver());
            open.add(this);
            network.listen();
            network.dial();
        }

        private Receiver receiver() {
            return new Receiver() {
                @Override
                public void received(NodeId from, MemorySegment message) {
                    var text = new String(message.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
                    heard.add(from + ": " + (text.length() > 100 ? text.length() + " characters" : text));
                }

                @Override
                public void connected(NodeId member) {
                    heard.add("connected " + member);
                }

                @Override
                public void lost(NodeId member) {
                    heard.add("lost " + member);
                }
            };
        }

        String next() throws InterruptedException {
            return String.valueOf(heard.poll(60, TimeUnit.SECONDS));
        }

        void send(NodeId to, String head, String body) {
            network.send(to, "broker-a", bytes(head), bytes(body));
        }

        /// Until the network has done what it was told before.
        void awaitQuiet() {
            loops.first().submit(() -> {}).awaitUninterruptibly();
        }

        long count(ServerMetric metric) {
            return meter.count(metric);
        }

        void awaitCount(ServerMetric metric, long atLeast) {
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> count(metric) >= atLeast);
        }

        @Override
        public void close() {
            network.close();
            loops.close();
        }
    }

    /// Passes bytes on between two members until it is frozen: then each end's kernel still acknowledges what
    /// is sent, and nothing arrives. Whoever connects after that is passed on again.
    private final class Relay implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final int target;
        private volatile AtomicBoolean isFrozen = new AtomicBoolean();

        Relay(int target) throws IOException {
            this.target = target;
            Thread.ofVirtual().start(this::accept);
            open.add(this);
        }

        private void accept() {
            try {
                while (true) {
                    var near = server.accept();
                    var far = new Socket(InetAddress.getLoopbackAddress(), target);
                    var frozen = isFrozen;
                    Thread.ofVirtual().start(() -> pass(near, far, frozen));
                    Thread.ofVirtual().start(() -> pass(far, near, frozen));
                }
            } catch (IOException e) {
                // The test is over, or the member has gone.
            }
        }

        private static void pass(Socket from, Socket to, AtomicBoolean isFrozen) {
            try (from) {
                var bytes = new byte[4096];
                for (int count = from.getInputStream().read(bytes);
                        count > 0;
                        count = from.getInputStream().read(bytes))
                    if (!isFrozen.get()) to.getOutputStream().write(bytes, 0, count);
            } catch (IOException e) {
                // Either end has closed.
            }
        }

        void freeze() {
            var frozen = isFrozen;
            isFrozen = new AtomicBoolean();
            frozen.set(true);
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    @Test
    void a_member_admitted_later_is_connected_until_it_is_dismissed() throws Exception {
        var first = new Member(N0, "secret");
        var n2 = new NodeId("n2");
        members.put(n2, new Address("127.0.0.1", FreePort.next()));
        first.send(n2, "to a stranger", "");
        first.awaitCount(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
        var later = new Member(n2, "secret");

        first.network.admit(n2, address(n2));
        assertThat(first.next()).isEqualTo("connected n2");
        assertThat(later.next()).isEqualTo("connected n0");
        later.send(N0, "hello", "");
        assertThat(first.next()).isEqualTo("n2: hello");

        first.send(n2, "farewell", "");
        first.network.dismiss(n2);
        assertThat(later.next()).as("it is told before").isEqualTo("n0: farewell");
        assertThat(first.next()).isEqualTo("lost n2");
        assertThat(later.next()).isEqualTo("lost n0");
        later.send(N0, "still here", "");
        later.awaitCount(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
    }

    @Test
    void an_open_network_admits_an_unlisted_node_that_knows_the_secret() throws Exception {
        var late = new NodeId("n5");
        var known = new TreeMap<>(members);
        members.put(late, new Address("127.0.0.1", FreePort.next()));
        var first = new Member(N0, "secret");
        members.keySet().removeAll(known.keySet());
        var other = new Member(late, "secret");
        other.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
        other.network.open(true);
        assertThat(other.next()).isEqualTo("connected n0");
        // The two ends finish the handshake one after the other.
        assertThat(first.next()).isEqualTo("connected n5");
        first.send(late, "welcome", "");
        assertThat(other.next()).isEqualTo("n0: welcome");
    }

    @Test
    void a_joining_node_may_use_only_the_join_channel() throws Exception {
        var known = new TreeMap<>(members);
        var stranger = new NodeId("n5");
        members.put(stranger, new Address("127.0.0.1", FreePort.next()));
        var guest = new Member(stranger, "secret");
        guest.network.onReceive(Network.JOINING, guest.loops.lane("broker-a"), guest.receiver());
        members.keySet().retainAll(known.keySet());
        var host = new Member(N0, "secret");
        host.network.onReceive(Network.JOINING, host.loops.lane("broker-a"), host.receiver());

        guest.network.setJoining(true);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            guest.network.send(N0, Network.JOINING, bytes("let me in"), MemorySegment.NULL);
            return !host.heard.isEmpty();
        });
        assertThat(host.next()).isEqualTo("n5: let me in");
        host.network.send(stranger, Network.JOINING, bytes("not yet"), MemorySegment.NULL);
        assertThat(guest.next()).isEqualTo("n0: not yet");

        host.send(stranger, "no member hears this", "");
        host.awaitCount(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
        guest.network.setJoining(false);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            long dropped = host.count(ServerMetric.MEMBER_MESSAGES_DROPPED);
            host.network.send(stranger, Network.JOINING, bytes("gone?"), MemorySegment.NULL);
            host.awaitQuiet();
            return host.count(ServerMetric.MEMBER_MESSAGES_DROPPED) > dropped;
        });
    }

    @Test
    void a_joining_node_needs_the_secret() throws Exception {
        var stranger = new NodeId("n5");
        members.put(stranger, new Address("127.0.0.1", FreePort.next()));
        var guest = new Member(stranger, "another secret");
        members.remove(stranger);
        var host = new Member(N0, "secret");
        guest.network.setJoining(true);
        host.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
        guest.network.send(N0, Network.JOINING, bytes("let me in"), MemorySegment.NULL);
        guest.awaitCount(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
    }

    @Test
    void a_silent_connection_is_closed_by_both_ends_and_redialled() throws Exception {
        var direct = address(N1);
        var relay = new Relay(direct.port());
        limits = new MemberLimits(
                512,
                Duration.ofSeconds(5),
                2,
                FRAME_LIMIT,
                1 << 20,
                Duration.ofMillis(200),
                Duration.ofMillis(10),
                Duration.ofMillis(50));
        var n1 = newMember(N1);
        members.put(N1, new Address("127.0.0.1", relay.server.getLocalPort()));
        var n0 = newMember(N0);
        assertThat(n0.next()).isEqualTo("connected n1");
        assertThat(n1.next()).isEqualTo("connected n0");
        // Behind these, each end knows that the other sends signs of life.
        n0.send(N1, "", "there");
        assertThat(n1.next()).isEqualTo("n0: there");
        n1.send(N0, "", "and back");
        assertThat(n0.next()).isEqualTo("n1: and back");
        relay.freeze();
        assertThat(n0.next()).isEqualTo("lost n1");
        assertThat(n0.next()).isEqualTo("connected n1");
        assertThat(n1.next()).isEqualTo("lost n0");
        assertThat(n1.next()).isEqualTo("connected n0");
        n0.awaitCount(ServerMetric.MEMBER_CONNECTIONS_SILENT, 1);
    }

    @Test
    void copies_for_the_networks_loop_are_bounded_by_the_heap_and_small_messages_still_pass() throws Exception {
        memory = new MemoryBudget(8 * 4_000);
        var n0 = newMember(N0);
        var n1 = newMember(N1);
        assertThat(List.of(n0.next(), n1.next())).containsExactly("connected n1", "connected n0");
        var gate = new Semaphore(0);
        n0.loops.first().execute(gate::acquireUninterruptibly);

        for (int i = 0; i < 3; i++) n0.send(N1, "", "x".repeat(2_000));
        n0.send(N1, "", "small");
        gate.release();

        assertThat(List.of(n1.next(), n1.next(), n1.next()))
                .containsExactly("n0: 2000 characters", "n0: 2000 characters", "n0: small");
        assertThat(n0.count(ServerMetric.MEMBER_MESSAGES_DROPPED)).isOne();
        Awaitility.await().until(() -> memory.usedBytes(MemoryShare.REQUESTS) == 0);
    }

    @Test
    void a_link_queues_no_more_than_the_memory_budget_allows_and_small_messages_still_pass() throws Exception {
        memory = new MemoryBudget(MemoryShare.MEMBERS.heapBytesFor(2 << 20));
        limits = MemberLimits.DEFAULT;
        var n0 = newMember(N0);
        var n1 = newMember(N1);
        assertThat(List.of(n0.next(), n1.next())).containsExactly("connected n1", "connected n0");

        n0.loops.first().execute(() -> {
            for (int i = 0; i < 3; i++) n0.send(N1, "", "x".repeat(800_000));
            n0.send(N1, "", "small");
        });

        assertThat(List.of(n1.next(), n1.next(), n1.next()))
                .containsExactly("n0: 800000 characters", "n0: 800000 characters", "n0: small");
        Awaitility.await().until(() -> memory.usedBytes(MemoryShare.MEMBERS) == 0);
    }

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void members_that_know_the_secret_connect_and_talk_both_ways_in_order() throws Exception {
        var n0 = new Member(N0, "the same secret on both");
        var n1 = new Member(N1, "the same secret on both");
        assertThat(n0.next()).isEqualTo("connected n1");
        assertThat(n1.next()).isEqualTo("connected n0");
        for (int i = 0; i < 100; i++) n0.send(N1, "message ", Integer.toString(i));
        for (int i = 0; i < 100; i++) assertThat(n1.next()).isEqualTo("n0: message " + i);
        n1.send(N0, "", "and back");
        assertThat(n0.next()).isEqualTo("n1: and back");
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> n0.network.queuedBytes(N1) == 0);
    }

    @Test
    void a_message_at_the_frame_limit_arrives_and_one_byte_more_is_dropped() throws Exception {
        var n0 = new Member(N0, "the same secret on both");
        var n1 = new Member(N1, "the same secret on both");
        assertThat(n0.next()).isEqualTo("connected n1");
        assertThat(n1.next()).isEqualTo("connected n0");
        var name = "broker-a".getBytes(StandardCharsets.UTF_8);
        int longest = FRAME_LIMIT - (int) MemberFrame.size(name, 0);
        n0.send(N1, "", "x".repeat(longest + 1));
        n0.send(N1, "", "x".repeat(longest));
        assertThat(n1.next()).isEqualTo("n0: " + longest + " characters");
        assertThat(n0.count(ServerMetric.MEMBER_MESSAGES_DROPPED)).isEqualTo(1);
    }

    @Test
    void a_message_sent_while_disconnected_is_dropped_and_counted() {
        var n0 = newMember(N0);
        n0.send(N1, "", "into the void");
        n0.awaitCount(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
        assertThat(n0.network.queuedBytes(N1)).isZero();
    }

    private Member newMember(NodeId node) {
        try {
            return new Member(node, "the same secret on both");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void a_member_with_another_secret_never_connects() throws Exception {
        var n0 = new Member(N0, "the secret of somebody else");
        var n1 = new Member(N1, "the same secret on both");
        n1.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 2);
        assertThat(n0.heard).isEmpty();
        assertThat(n1.heard).isEmpty();
    }

    @Test
    void a_member_that_ends_is_lost_at_once_and_connected_again_when_it_is_back() throws Exception {
        var n0 = newMember(N0);
        var n1 = newMember(N1);
        assertThat(n0.next()).isEqualTo("connected n1");
        n1.close();
        assertThat(n0.next()).isEqualTo("lost n1");
        var again = newMember(N1);
        assertThat(again.next()).isEqualTo("connected n0");
        assertThat(n0.next()).isEqualTo("connected n1");
    }

    @Test
    void a_late_listener_is_notified_of_existing_connections() throws Exception {
        var n0 = newMember(N0);
        newMember(N1);
        assertThat(n0.next()).isEqualTo("connected n1");
        n0.network.onReceive("node", n0.loops.lane("broker-a"), n0.receiver());
        assertThat(n0.next()).isEqualTo("connected n1");
    }

    @Test
    void a_newer_connection_of_a_proven_member_replaces_the_older() throws Exception {
        var n1 = newMember(N1);
        newMember(N0);
        assertThat(n1.next()).isEqualTo("connected n0");
        // The same node again, as after a reboot that the other end has not noticed: it cannot listen, but it
        // can dial.
        var loops = new EventLoops(1, new SystemClock(), 10, _ -> {});
        open.add(loops);
        var secret = Optional.of(new ClusterSecret("the same secret on both".getBytes(StandardCharsets.UTF_8)));
        var addresses = new MemberAddresses("c1", N0, address(N0), members, secret);
        var second =
                new TcpNetwork(loops, addresses, PortTls.OFF, LIMITS, new SystemClock(), new CountingMeter(), memory);
        open.add(second);
        second.dial();
        assertThat(n1.next()).isEqualTo("lost n0");
        assertThat(n1.next()).isEqualTo("connected n0");
        assertThat(n1.count(ServerMetric.MEMBER_CONNECTIONS_REPLACED)).isPositive();
    }

    private Member newMember(NodeId node, TlsMode mode) throws Exception {
        tls = TestCertificates.members(mode, open::add);
        return newMember(node);
    }

    @ParameterizedTest
    @CsvSource({
        "PERMISSIVE, PERMISSIVE",
        "PERMISSIVE, DISABLED",
        "DISABLED, PERMISSIVE",
        "PERMISSIVE, ENFORCING",
        "ENFORCING, PERMISSIVE",
        "ENFORCING, ENFORCING"
    })
    void members_with_compatible_tls_modes_connect(TlsMode first, TlsMode second) throws Exception {
        var n0 = newMember(N0, first);
        var n1 = newMember(N1, second);
        assertThat(n0.next()).isEqualTo("connected n1");
        assertThat(n1.next()).isEqualTo("connected n0");
        for (int i = 0; i < 100; i++) n0.send(N1, "message ", Integer.toString(i));
        for (int i = 0; i < 100; i++) assertThat(n1.next()).isEqualTo("n0: message " + i);
        n1.send(N0, "", "x".repeat(100_000));
        assertThat(n0.next()).isEqualTo("n1: 100000 characters");
    }

    @Test
    void a_member_that_insists_on_tls_does_not_talk_to_one_without() throws Exception {
        var n0 = newMember(N0, TlsMode.DISABLED);
        var n1 = newMember(N1, TlsMode.ENFORCING);
        n1.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 2);
        assertThat(n0.heard).isEmpty();
        assertThat(n1.heard).isEmpty();
    }

    private byte[] hearAsStranger(byte[] said) throws IOException {
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), address(N1).port())) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write(said);
            return socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            return new byte[0]; // Reset: the other end closed with our bytes unread.
        }
    }

    @Test
    void a_peer_that_sends_garbage_gets_no_response() throws Exception {
        var n1 = newMember(N1);
        assertThat(hearAsStranger("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8)))
                .isEmpty();
        n1.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
    }

    @Test
    void a_peer_that_sends_nothing_is_closed_at_the_handshake_deadline() throws Exception {
        limits = withHandshakeDeadline(Duration.ofMillis(300));
        newMember(N1);
        assertThat(hearAsStranger(new byte[0])).isEmpty();
    }

    @Test
    void a_greeting_longer_than_allowed_is_closed_before_it_is_read() throws Exception {
        newMember(N1);
        assertThat(hearAsStranger(ByteBuffer.allocate(4).putInt(513).array())).isEmpty();
        assertThat(hearAsStranger(ByteBuffer.allocate(4).putInt(-1).array())).isEmpty();
        assertThat(hearAsStranger(
                        ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).array()))
                .isEmpty();
    }

    @Test
    void unauthenticated_connections_above_the_limit_are_closed_at_once() throws Exception {
        var n1 = newMember(N1);
        try (var first =
                        new Socket(InetAddress.getLoopbackAddress(), address(N1).port());
                var second =
                        new Socket(InetAddress.getLoopbackAddress(), address(N1).port())) {
            assertThat(first.isConnected() && second.isConnected()).isTrue();
            assertThat(hearAsStranger(new byte[0])).isEmpty();
            n1.awaitCount(ServerMetric.MEMBER_HANDSHAKES_REFUSED, 1);
        }
    }

    @Test
    void a_peer_with_valid_names_and_a_wrong_secret_gets_only_the_challenge() throws Exception {
        newMember(N1);
        var secret = new ClusterSecret("a guess that is wrong".getBytes(StandardCharsets.UTF_8));
        var dialler =
                new HandshakeSide.Dialler(secret, new byte[Handshake.NONCE_BYTES], () -> new byte[0], "c1", N0, N1);
        var hello = dialler.hello();
        var said = ByteBuffer.allocate(4 + hello.length + 4 + 32);
        said.putInt(hello.length).put(hello).putInt(32).put(new byte[32]);
        assertThat(hearAsStranger(said.array()).length).isIn(0, 4 + Handshake.NONCE_BYTES);
    }

    @Test
    void without_a_secret_only_loopback_is_allowed() {
        var far = new TreeMap<>(members);
        far.put(N1, new Address("192.0.2.1", 10_912));
        assertThatThrownBy(() -> new MemberAddresses("c1", N0, address(N0), far, Optional.empty()))
                .hasMessageContaining("member n1 is 192.0.2.1:10912, which is not a loopback address")
                .hasMessageContaining("secret-file");
        assertThatThrownBy(
                        () -> new MemberAddresses("c1", N0, new Address("0.0.0.0", 10_912), members, Optional.empty()))
                .hasMessageContaining("member-listen");
        assertThat(new MemberAddresses("c1", N0, address(N0), members, Optional.empty()).secret())
                .isEmpty();
    }

    @Test
    void a_muted_member_drops_its_messages_but_stays_connected_and_receives() throws Exception {
        var first = new Member(N0, "secret");
        var second = new Member(N1, "secret");
        assertThat(first.next()).isEqualTo("connected n1");
        assertThat(second.next()).isEqualTo("connected n0");

        first.network.mute(true);
        first.send(N1, "dropped", "");
        second.send(N0, "received", "");
        assertThat(first.next()).isEqualTo("n1: received");
        first.network.mute(false);
        first.send(N1, "sent", "");

        assertThat(second.next()).isEqualTo("n0: sent");
        assertThat(first.count(ServerMetric.MEMBER_MESSAGES_DROPPED)).isOne();
    }

    @Test
    void a_node_beyond_loopback_may_join_only_a_cluster_with_a_secret() {
        var joining = new NodeId("n2");
        var remote = new Address("192.0.2.1", 10912);
        var unprotected = new MemberAddresses("c1", N0, address(N0), members, Optional.empty());
        unprotected.check(joining, address(N1));
        assertThatThrownBy(() -> unprotected.check(joining, remote)).hasMessageContainingAll("n2", "set secret-file");
        new MemberAddresses("c1", N0, address(N0), members, Optional.of(new ClusterSecret(new byte[32])))
                .check(joining, remote);
    }
}
