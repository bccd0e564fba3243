// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/// The TLS requirements of a client port. The ports of both protocols build their TLS contexts from them.
public record ClientPortTls(TlsMode mode, ClientAuth clientAuth) {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /// Returns a server context builder, to which the caller adds only what its application protocol needs. If no
    /// client certificate is requested, a no-op trust manager avoids loading the JDK's CAs.
    public SslContextBuilder server(NodeCertificate credentials) throws GeneralSecurityException, IOException {
        return SslContextBuilder.forServer(credentials.keys())
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOLS)
                .clientAuth(clientAuth)
                .trustManager(
                        clientAuth == ClientAuth.NONE ? InsecureTrustManagerFactory.INSTANCE : credentials.trust());
    }
}
