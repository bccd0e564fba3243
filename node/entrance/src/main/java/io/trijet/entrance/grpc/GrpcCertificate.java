// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trijet.runtime.certificate.SelfSignedCertificate;
import io.trijet.runtime.tls.NodeTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Certificate that gRPC clients are shown: the node's, or one that the node makes for itself when the first client
/// asks by TLS. Most clients insist on TLS and accept any certificate. Any thread.
///
/// The first client may come because another node has died, and has 3 s for its request: so it is made in memory.
public final class GrpcCertificate implements Supplier<CompletableFuture<SslContext>> {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    private final NodeTls tls;
    private final List<String> hosts;
    private @Nullable CompletableFuture<SslContext> own;

    /// `hosts` are the names under which clients reach the node.
    public GrpcCertificate(NodeTls tls, List<String> hosts) {
        this.tls = tls;
        this.hosts = List.copyOf(hosts);
    }

    @Override
    public CompletableFuture<SslContext> get() {
        var configured = tls.server();
        if (configured.isPresent()) return CompletableFuture.completedFuture(context(configured.get()));
        synchronized (this) {
            if (own == null || own.isCompletedExceptionally()) {
                var making = new CompletableFuture<SslContext>();
                own = making;
                Thread.ofVirtual().name("grpc-certificate").start(() -> make(making));
            }
            return own;
        }
    }

    private void make(CompletableFuture<SslContext> making) {
        try {
            var made = SelfSignedCertificate.of(hosts.getFirst(), hosts, Instant.now(), VALIDITY);
            making.complete(context(SslContextBuilder.forServer(made.key(), made.certificate())));
        } catch (GeneralSecurityException | RuntimeException e) {
            making.completeExceptionally(e);
        }
    }

    private static SslContext context(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (IOException e) {
            throw new UncheckedIOException("the certificate cannot be used for gRPC", e);
        }
    }
}
