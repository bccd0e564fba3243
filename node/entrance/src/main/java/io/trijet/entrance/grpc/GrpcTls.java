// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.trijet.runtime.certificate.SelfSignedCertificate;
import io.trijet.runtime.tls.NodeCertificate;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.runtime.tls.TlsMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// TLS for the gRPC port, with the node's certificate or else a self-signed one. Most clients require TLS and accept
/// any certificate. `ClientPortTls` decides what clients must present. Thread-safe.
///
/// The first client may connect because another node has died, and its request times out after 3 s. Loading and warming
/// up the handshake code takes seconds, so `prepare` does that in advance.
public final class GrpcTls {
    private static final Duration VALIDITY = Duration.ofDays(3650);
    private static final int MAX_FLIGHTS = 8;

    private final NodeTls tls;
    private final List<String> hosts;

    /// The configured certificate that `context` was built with; empty if it uses a self-signed one.
    private Optional<NodeCertificate> used = Optional.empty();

    private @Nullable CompletableFuture<SslContext> context;

    /// Creates the TLS setup. `hosts` are the names by which clients reach the node, for a self-signed certificate.
    public GrpcTls(NodeTls tls, List<String> hosts) {
        this.tls = tls;
        this.hosts = List.copyOf(hosts);
    }

    /// Disables server name indication (SNI) for the whole process; must be called before the first use of TLS. The
    /// JDK aborts a handshake whose server name is not a host name, and the Go client sends its whole address list
    /// as the name. No port of a node uses SNI.
    public static void ignoreServerNames() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    TlsMode mode() {
        return tls.grpc().mode();
    }

    /// Returns the executor for the slow steps of handshakes.
    Executor handshakes() {
        return tls.handshakes();
    }

    /// Returns the TLS context, rebuilding it if the certificate has changed. Called for each connection, so that a
    /// new certificate takes effect immediately.
    synchronized CompletableFuture<SslContext> context() {
        var configured = tls.certificate();
        if (context == null || context.isCompletedExceptionally() || !configured.equals(used)) {
            used = configured;
            context = CompletableFuture.supplyAsync(() -> build(configured), handshakes());
        }
        return context;
    }

    /// Builds the context, and warms it up with one in-memory handshake. The warm-up has its own thread, so that it
    /// does not delay clients' handshakes.
    CompletableFuture<?> prepare() {
        return context()
                .thenAcceptAsync(
                        GrpcTls::warmUp,
                        Thread.ofPlatform().name("tls-rehearsal").daemon()::start);
    }

    private SslContext build(Optional<NodeCertificate> configured) {
        try {
            return forHttp2(tls.grpc().server(configured.isPresent() ? configured.get() : selfSigned()));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the certificate cannot be used for gRPC: " + e.getMessage(), e);
        }
    }

    private NodeCertificate selfSigned() throws GeneralSecurityException {
        var made = SelfSignedCertificate.of(hosts.getFirst(), hosts, Instant.now(), VALIDITY);
        return new NodeCertificate(made.key(), List.of(made.certificate()), List.of());
    }

    private static SslContext forHttp2(SslContextBuilder builder) throws SSLException {
        return builder.ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2))
                .build();
    }

    private static void warmUp(SslContext context) {
        try {
            var client = forHttp2(SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .trustManager(InsecureTrustManagerFactory.INSTANCE)
                            .endpointIdentificationAlgorithm(null))
                    .newEngine(UnpooledByteBufAllocator.DEFAULT);
            var server = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
            // For this engine only: the client in memory has no certificate.
            server.setNeedClientAuth(false);
            for (int flight = 0; flight < MAX_FLIGHTS; flight++) {
                pass(client, server);
                pass(server, client);
            }
        } catch (SSLException e) {
            throw new IllegalStateException("a TLS handshake with the node's certificate failed: " + e.getMessage(), e);
        }
    }

    /// Transfers one TLS record between the engines: a handshake record, or a data record once the handshake is
    /// complete.
    private static void pass(SSLEngine from, SSLEngine to) throws SSLException {
        var record = ByteBuffer.allocate(from.getSession().getPacketBufferSize());
        from.wrap(ByteBuffer.allocate(1), record);
        record.flip();
        var plain = ByteBuffer.allocate(to.getSession().getApplicationBufferSize());
        do for (var task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) task.run();
        while (to.unwrap(record, plain).bytesConsumed() > 0);
    }
}
