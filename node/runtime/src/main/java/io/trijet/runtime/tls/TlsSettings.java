// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.netty.handler.ssl.ClientAuth;
import java.util.Optional;

/// The TLS settings of a node: the ports that use TLS, the certificate, and which peers must present a client
/// certificate.
public record TlsSettings(
        TlsMode clients, TlsMode members, boolean http, ClientAuthPolicy clientAuth, Optional<CertificateFiles> files) {
    public static final TlsSettings OFF =
            new TlsSettings(TlsMode.DISABLED, TlsMode.DISABLED, false, ClientAuthPolicy.NOBODY, Optional.empty());

    /// The client certificate policy of each kind of port. They are separate because HTTP probes and monitoring
    /// rarely have a certificate, and some gRPC clients cannot present one.
    public record ClientAuthPolicy(ClientAuth clients, ClientAuth grpc, ClientAuth http) {
        public static final ClientAuthPolicy NOBODY =
                new ClientAuthPolicy(ClientAuth.NONE, ClientAuth.NONE, ClientAuth.NONE);

        private boolean isAnybody() {
            return clients != ClientAuth.NONE || grpc != ClientAuth.NONE || http != ClientAuth.NONE;
        }
    }

    public TlsSettings {
        boolean isUsed = clients != TlsMode.DISABLED || members != TlsMode.DISABLED || http;
        if (isUsed && files.isEmpty())
            throw new IllegalArgumentException(
                    "TLS needs a certificate: set tls-certificate and tls-key ('trijet cert create' creates both)");
        boolean hasTrust = files.flatMap(CertificateFiles::trust).isPresent();
        if (clientAuth.isAnybody() && !hasTrust)
            throw new IllegalArgumentException(
                    "tls-client-auth, grpc-tls-client-auth and http-tls-client-auth need tls-trust:"
                            + " the CA certificates that may issue client certificates");
    }
}
