// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslHandler;
import io.trijet.environment.MemoryBudget;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.buffer.ClientPortMemory;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.text.RejectionLog;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLEngine;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// Handshakes that wait for their thread, as when the clients of a failed node all arrive at once.
final class HandshakeBacklogTest {
    private final List<Runnable> backlog = new ArrayList<>();
    private final TlsContexts contexts;
    private final PortTls port;

    HandshakeBacklogTest() throws IOException {
        contexts = TlsContexts.of(TestCertificates.NODE.read(), new ClientPortTls(TlsMode.ENFORCING, ClientAuth.NONE));
        port = new PortTls(TlsMode.ENFORCING, contexts::clients, contexts::dialling, backlog::add);
    }

    @Test
    void only_the_handshakes_of_open_connections_are_computed() {
        var abandoned = abandonedHandshake();
        var open = clientConnection();
        var awaited = receiveHello(port, open);

        List.copyOf(backlog).forEach(Runnable::run);

        assertThat(isComputed(awaited)).as("open").isTrue();
        assertThat(isComputed(abandoned)).as("closed").isFalse();
        disconnect(open);
    }

    @Test
    void a_waiting_handshake_does_not_keep_its_closed_connection_in_memory() {
        var engine = new WeakReference<>(abandonedHandshake());

        System.gc();

        assertThat(engine.refersTo(null)).isTrue();
        assertThat(backlog).hasSize(1);
    }

    @Test
    void a_members_handshake_does_not_wait_for_those_of_clients() throws IOException {
        var settings = new TlsSettings(
                TlsMode.ENFORCING,
                TlsMode.ENFORCING,
                false,
                TlsSettings.ClientAuthPolicy.NOBODY,
                Optional.of(TestCertificates.NODE));
        var clientsDone = new Semaphore(0);
        try (var tls = NodeTls.open(settings, new CountingMeter())) {
            tls.handshakes().execute(clientsDone::acquireUninterruptibly);

            var member = receiveHello(tls.members(), new EmbeddedChannel());

            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> isComputed(member));
        } finally {
            clientsDone.release();
        }
    }

    private SSLEngine abandonedHandshake() {
        var channel = clientConnection();
        var engine = receiveHello(port, channel);
        disconnect(channel);
        return engine;
    }

    private static EmbeddedChannel clientConnection() {
        var channel = new EmbeddedChannel();
        channel.freezeTime();
        var rejections = new RejectionLog(LoggerFactory.getLogger(HandshakeBacklogTest.class), new SystemClock());
        var _ = new ClientPortMemory(MemoryBudget.standard(), new CountingMeter(), rejections).open(channel);
        return channel;
    }

    private SSLEngine receiveHello(PortTls tls, EmbeddedChannel server) {
        tls.accept(server, () -> {});
        var client = new EmbeddedChannel(contexts.dialling().newHandler(server.alloc()));
        Object hello = client.readOutbound();
        server.writeInbound(hello);
        disconnect(client);
        return server.pipeline().get(SslHandler.class).engine();
    }

    /// Closes the channel as the end of its input does, without asking its handlers.
    private static void disconnect(EmbeddedChannel channel) {
        var _ = channel.pipeline().firstContext().close();
        channel.runPendingTasks();
        channel.releaseOutbound();
    }

    private static boolean isComputed(SSLEngine engine) {
        var session = engine.getHandshakeSession();
        return session != null && session.getLocalCertificates() != null;
    }
}
