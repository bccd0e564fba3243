// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/// What a client port demands of its clients. The ports of both protocols build their TLS contexts from it.
public record ClientPortTls(TlsMode mode, ClientAuth clientAuth) {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /// The caller adds only what its application protocol needs. Where no certificate is requested, a trust manager
    /// that checks nothing spares reading the JDK's issuers.
    public SslContextBuilder server(NodeCertificate credentials) throws GeneralSecurityException, IOException {
        return SslContextBuilder.forServer(credentials.keys())
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOLS)
                .clientAuth(clientAuth)
                .trustManager(
                        clientAuth == ClientAuth.NONE ? InsecureTrustManagerFactory.INSTANCE : credentials.trust());
    }
}
