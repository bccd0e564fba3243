// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.ClientAuth;
import io.trijet.config.RemotingLimits;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryBudget;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.runtime.tls.TestCertificates;
import io.trijet.runtime.tls.TlsMode;
import io.trijet.runtime.tls.TlsSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A port of clients with a certificate, and clients with Java's own TLS, which check it.
final class ClientTlsTest {
    private final CountingMeter meter = new CountingMeter();
    private final EventLoops loops = new EventLoops(1, new SystemClock(), 10, _ -> {});
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) each.close();
        loops.close();
    }

    private int listen(TlsMode mode, ClientAuth clientAuth) throws IOException {
        var settings = new TlsSettings(
                mode,
                TlsMode.DISABLED,
                false,
                new TlsSettings.ClientAuthPolicy(clientAuth, clientAuth, ClientAuth.NONE),
                Optional.of(TestCertificates.NODE));
        var tls = NodeTls.open(settings, meter);
        open.add(tls);
        var listener = new Listener(
                loops,
                RemotingLimits.DEFAULT,
                () -> 10_000,
                tls.clients(),
                ClientTlsTest::echo,
                new SystemClock(),
                meter,
                MemoryBudget.standard());
        open.add(listener);
        return listener.listen(new Address("127.0.0.1", 0)).port();
    }

    private static void echo(MemorySegment frame, Connection from) {
        from.push(frame);
        // The frame is valid only during this call; a borrowed body is read later.
        var body = Arena.global().allocate(frame.byteSize()).copyFrom(frame);
        from.push(MemorySegment.ofArray(new byte[0]), List.of(body), () -> {});
    }

    private Socket plain(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        open.add(socket);
        return socket;
    }

    /// `own` shows a certificate to the node if that asks for one.
    private SSLSocket secured(int port, boolean own, String... protocols) throws Exception {
        var context = own ? TestCertificates.clientWithCertificate() : TestCertificates.client();
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain(port), "localhost", port, true);
        if (protocols.length > 0) socket.setEnabledProtocols(protocols);
        var parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        open.add(socket);
        return socket;
    }

    /// Sends a frame and reads it twice: copied, and as the borrowed bytes of a pull's answer.
    private static void requireEcho(Socket socket, int bytes) throws IOException {
        var body = new byte[bytes];
        new Random(bytes).nextBytes(body);
        var frame = ByteBuffer.allocate(4 + bytes).putInt(bytes).put(body).array();
        socket.getOutputStream().write(frame);
        var input = new DataInputStream(socket.getInputStream());
        for (int i = 0; i < 2; i++) {
            assertThat(input.readInt()).isEqualTo(bytes);
            assertThat(input.readNBytes(bytes)).isEqualTo(body);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void a_permissive_port_accepts_both_plaintext_and_tls(String protocol) throws Exception {
        int port = listen(TlsMode.PERMISSIVE, ClientAuth.NONE);
        requireEcho(plain(port), 100);
        assertThat(meter.count(ServerMetric.CLIENT_PLAIN_ACCEPTED)).isEqualTo(1);
        var secured = secured(port, false, protocol);
        requireEcho(secured, 100);
        requireEcho(secured, 300_000);
        assertThat(secured.getSession().getProtocol()).isEqualTo(protocol);
    }

    @ParameterizedTest
    @EnumSource(
            value = TlsMode.class,
            names = {"PERMISSIVE", "ENFORCING"})
    void frames_that_wait_for_their_turn_are_handled_without_further_bytes(TlsMode mode) throws Exception {
        int port = listen(mode, ClientAuth.NONE);
        var socket = mode == TlsMode.PERMISSIVE ? plain(port) : secured(port, false);
        int count = 500;
        var frames = ByteBuffer.allocate(count * 8);
        for (int i = 0; i < count; i++) frames.putInt(4).putInt(i);
        socket.getOutputStream().write(frames.array());
        var input = new DataInputStream(socket.getInputStream());
        for (int i = 0; i < count; i++) {
            assertThat(input.readLong()).isEqualTo(4L << 32 | i);
            assertThat(input.readLong()).isEqualTo(4L << 32 | i);
        }
    }

    @Test
    void plain_text_is_rejected_and_counted_where_tls_is_required() throws Exception {
        int port = listen(TlsMode.ENFORCING, ClientAuth.NONE);
        requireEcho(secured(port, false), 100);
        assertThatThrownBy(() -> requireEcho(plain(port), 100)).isInstanceOf(IOException.class);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> meter.count(ServerMetric.CLIENT_PLAIN_REFUSED) == 1);
    }

    @Test
    void a_tls_client_without_a_certificate_is_rejected_if_one_is_required() throws Exception {
        int port = listen(TlsMode.PERMISSIVE, ClientAuth.REQUIRE);
        requireEcho(secured(port, true), 100);
        assertThatThrownBy(() -> requireEcho(secured(port, false), 100)).isInstanceOf(IOException.class);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> meter.count(ServerMetric.CLIENT_TLS_FAILED) == 1);
    }

    @Test
    void a_tls_client_is_disconnected_with_a_close_notify() throws Exception {
        int port = listen(TlsMode.ENFORCING, ClientAuth.NONE);
        var secured = secured(port, false);
        requireEcho(secured, 100);
        open.stream()
                .filter(Listener.class::isInstance)
                .map(Listener.class::cast)
                .forEach(Listener::shut);
        // An end without the protocol's own would be an exception.
        assertThat(secured.getInputStream().read()).isEqualTo(-1);
    }
}
