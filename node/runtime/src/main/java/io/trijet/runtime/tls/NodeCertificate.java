// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.trijet.api.ApiTls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/// A private key with its certificate, and the issuers whose client certificates are accepted. Immutable; the key
/// is never printed.
public record NodeCertificate(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> issuers) {
    public NodeCertificate {
        chain = List.copyOf(chain);
        issuers = List.copyOf(issuers);
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    KeyManagerFactory keys() throws GeneralSecurityException, IOException {
        return ApiTls.keyManagers(key, chain);
    }

    TrustManagerFactory trust() throws GeneralSecurityException, IOException {
        return ApiTls.trustManagers(issuers);
    }

    @Override
    public String toString() {
        return "NodeCertificate[" + certificate().getSubjectX500Principal() + ", key not shown]";
    }
}
