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
/// any certificate. `ClientPortTls` decides what clients must present. Any thread.
///
/// The first client may connect because another node has died, and its request times out after 3 s. Loading and warming
/// up the handshake code takes seconds, so `prepare` does that in advance.
public final class GrpcTls {
    private static final Duration VALIDITY = Duration.ofDays(3650);
    private static final int MAX_FLIGHTS = 8;

    private final NodeTls tls;
    private final List<String> hosts;

    /// The certificate of `context`; empty for the node's own.
    private Optional<NodeCertificate> used = Optional.empty();

    private @Nullable CompletableFuture<SslContext> context;

    /// `hosts` are the names under which clients reach the node.
    public GrpcTls(NodeTls tls, List<String> hosts) {
        this.tls = tls;
        this.hosts = List.copyOf(hosts);
    }

    /// The JDK ends a handshake whose server name is no host name, and the Go client sends its whole list of addresses
    /// as one. No port of a node uses that name. For the whole process, before its first use of TLS.
    public static void ignoreServerNames() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    TlsMode mode() {
        return tls.grpc().mode();
    }

    /// For the long steps of handshakes.
    Executor handshakes() {
        return tls.handshakes();
    }

    /// Asked for each connection, so that a new certificate counts at once.
    synchronized CompletableFuture<SslContext> context() {
        var configured = tls.certificate();
        if (context == null || context.isCompletedExceptionally() || !configured.equals(used)) {
            used = configured;
            context = CompletableFuture.supplyAsync(() -> build(configured), handshakes());
        }
        return context;
    }

    /// Builds the context, and shakes hands with it once in memory. That has a thread of its own, so that the
    /// handshakes of members do not wait for it.
    CompletableFuture<?> prepare() {
        return context()
                .thenAcceptAsync(
                        GrpcTls::rehearse,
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

    private static void rehearse(SslContext context) {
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

    /// One record of the handshake, or of data once it is over.
    private static void pass(SSLEngine from, SSLEngine to) throws SSLException {
        var record = ByteBuffer.allocate(from.getSession().getPacketBufferSize());
        from.wrap(ByteBuffer.allocate(1), record);
        record.flip();
        var plain = ByteBuffer.allocate(to.getSession().getApplicationBufferSize());
        do for (var task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) task.run();
        while (to.unwrap(record, plain).bytesConsumed() > 0);
    }
}
