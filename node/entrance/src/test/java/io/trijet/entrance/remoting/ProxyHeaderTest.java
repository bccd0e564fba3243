// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.RemotingLimits;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.protocol.access.AddressRange;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.tls.PortTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A port for clients behind a load balancer that speaks the PROXY protocol.
final class ProxyHeaderTest {
    private static final String TEXT_HEADER = "PROXY TCP4 192.0.2.7 192.0.2.1 40000 10911\r\n";
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";
    private static final byte[] FRAME = {0, 0, 0, 1, 42};

    private final CountingMeter meter = new CountingMeter();
    private final EventLoops loops = new EventLoops(1, new SystemClock(), 100, _ -> {});
    private final BlockingQueue<Address> senders = new LinkedBlockingQueue<>();
    private final Socket socket = new Socket();

    @AfterEach
    void close() throws IOException {
        socket.close();
        loops.close();
    }

    private Listener connect(String proxies) throws IOException {
        var usual = RemotingLimits.DEFAULT;
        var limits = new RemotingLimits(
                usual.connections(),
                10,
                usual.frameBytes(),
                usual.unfinishedBytes(),
                Duration.ofSeconds(2),
                usual.idle(),
                usual.pauseBytes(),
                usual.outboundBytes(),
                usual.stalled(),
                usual.totalOutboundBytes(),
                List.of(AddressRange.of(proxies).orElseThrow()));
        var listener = new Listener(
                loops,
                limits,
                () -> 100,
                PortTls.OFF,
                (_, from) -> senders.add(from.remote()),
                new SystemClock(),
                meter,
                MemoryBudget.standard());
        var address = listener.listen(new Address("127.0.0.1", 0));
        socket.connect(new InetSocketAddress(address.host(), address.port()));
        socket.setSoTimeout(60_000);
        return listener;
    }

    private void write(byte[] header) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(header.length + FRAME.length)
                        .put(header)
                        .put(FRAME)
                        .array());
    }

    private void awaitRejected(ServerMetric metric) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> meter.count(metric) == 1 && meter.count(ServerMetric.CLIENT_CONNECTIONS) == 0);
        assertThat(senders).isEmpty();
    }

    @Test
    void a_text_proxy_header_sets_the_client_address() throws Exception {
        connect("127.0.0.0/8");
        write(TEXT_HEADER.getBytes(UTF_8));

        assertThat(senders.poll(60, TimeUnit.SECONDS)).hasToString("192.0.2.7:40000");
    }

    @Test
    void a_binary_header_may_come_byte_by_byte() throws Exception {
        connect("127.0.0.1");
        socket.setTcpNoDelay(true);
        for (byte each : HexFormat.of().parseHex(SIGNATURE + "2111000c" + "c0000207" + "c0000201" + "9c40" + "2a9f"))
            socket.getOutputStream().write(each);
        write(new byte[0]);

        assertThat(senders.poll(60, TimeUnit.SECONDS)).hasToString("192.0.2.7:40000");
    }

    @Test
    void a_local_command_header_keeps_the_load_balancers_address() throws Exception {
        connect("127.0.0.1");
        write(HexFormat.of().parseHex(SIGNATURE + "20000000"));

        assertThat(senders.poll(60, TimeUnit.SECONDS)).hasToString("127.0.0.1:" + socket.getLocalPort());
    }

    @Test
    void a_proxy_header_from_an_untrusted_address_is_rejected() throws Exception {
        connect("192.0.2.0/24");
        write(TEXT_HEADER.getBytes(UTF_8));

        awaitRejected(ServerMetric.CLIENT_FRAMES_MALFORMED);
    }

    @Test
    void a_client_cannot_add_a_header_of_its_own() throws Exception {
        connect("127.0.0.1");
        write((TEXT_HEADER + TEXT_HEADER).getBytes(UTF_8));

        awaitRejected(ServerMetric.CLIENT_FRAMES_MALFORMED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "no header at all, but a line\r\n", "PROXY TCP4 example.com 192.0.2.1 1 2\r\n"})
    void a_listed_address_without_a_header_is_not_served(String instead) throws Exception {
        connect("127.0.0.1");
        write(instead.getBytes(UTF_8));

        awaitRejected(ServerMetric.CLIENT_PROXY_HEADERS_REFUSED);
    }

    @Test
    void a_proxy_header_that_arrives_after_the_listener_was_shut_is_rejected() throws Exception {
        var listener = connect("127.0.0.1");
        Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> listener.hasClients());
        listener.shut();
        write(TEXT_HEADER.getBytes(UTF_8));

        awaitRejected(ServerMetric.CLIENTS_SHUT_OUT);
    }
}
