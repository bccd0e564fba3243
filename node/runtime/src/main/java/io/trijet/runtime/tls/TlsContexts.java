// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/// TLS contexts built from one certificate: for remoting clients, and for both ends of members' connections.
///
/// Members do not verify each other's certificates: both prove over the secured connection that they know the cluster's
/// secret, and the proof is bound to that connection (`ChannelBinding`).
record TlsContexts(NodeCertificate credentials, SslContext clients, SslContext accepting, SslContext dialling) {

    /// The only TLS version between members. `ChannelBinding` requires it, and all members support it.
    private static final List<String> NEWEST = List.of("TLSv1.3");

    /// Builds the contexts. Throws `IOException` with an explanation if a test handshake with the certificate
    /// fails.
    static TlsContexts of(NodeCertificate credentials, ClientPortTls remoting) throws IOException {
        try {
            var accepting = SslContextBuilder.forServer(credentials.keys())
                    .sslProvider(SslProvider.JDK)
                    .protocols(NEWEST)
                    .build();
            var dialling = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .protocols(NEWEST)
                    .endpointIdentificationAlgorithm(null)
                    .build();
            var contexts =
                    new TlsContexts(credentials, remoting.server(credentials).build(), accepting, dialling);
            contexts.testHandshake();
            return contexts;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the certificate cannot be used: " + e.getMessage(), e);
        }
    }

    /// Performs a handshake in memory. This detects a key that does not match the certificate, and loads the
    /// classes that the first real connection would otherwise load on an event loop.
    void testHandshake() throws IOException {
        var server = new EmbeddedChannel();
        var client = new EmbeddedChannel();
        SslHandler accepts = accepting.newHandler(server.alloc());
        SslHandler dials = dialling.newHandler(client.alloc());
        // No peer can stall here, and a slow machine is no reason to reject a certificate.
        accepts.setHandshakeTimeoutMillis(0);
        dials.setHandshakeTimeoutMillis(0);
        server.pipeline().addLast(accepts);
        client.pipeline().addLast(dials);
        try {
            boolean isOver = false;
            while (!isOver) {
                boolean hasAsked = pass(client, server);
                boolean hasAnswered = pass(server, client);
                isOver = !hasAsked && !hasAnswered;
            }
            if (!dials.handshakeFuture().isSuccess()
                    || !accepts.handshakeFuture().isSuccess())
                throw new IOException("a test handshake with this certificate and key failed");
        } catch (RuntimeException e) {
            throw new IOException(
                    "the key does not match the certificate: use a key and a certificate that were created together",
                    e);
        } finally {
            server.finishAndReleaseAll();
            client.finishAndReleaseAll();
        }
    }

    private static boolean pass(EmbeddedChannel from, EmbeddedChannel to) {
        boolean isAny = false;
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
            isAny = true;
        }
        return isAny;
    }
}
