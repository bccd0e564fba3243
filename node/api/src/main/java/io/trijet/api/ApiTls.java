// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// This program's TLS identity and trust for connections to a cluster: the issuers in the file that `TRIJET_TLS_TRUST`
/// names and, for nodes that require a client certificate, the one in `TRIJET_TLS_CERTIFICATE` with its key in
/// `TRIJET_TLS_KEY`. It applies to the whole process. Without these variables Java's defaults apply.
public record ApiTls(Path trust, Optional<Identity> identity) {
    private static final String TRUST = "TRIJET_TLS_TRUST";
    private static final String CERTIFICATE = "TRIJET_TLS_CERTIFICATE";
    private static final String KEY = "TRIJET_TLS_KEY";
    private static final char[] NO_PASSWORD = {};

    /// The files with this program's client certificate and its private key.
    public record Identity(Path certificate, Path key) {}

    /// Reads the TLS settings from environment variables; empty if `TRIJET_TLS_TRUST` is not set.
    public static Optional<ApiTls> of(Map<String, String> environment) throws IOException {
        var trust = file(environment, TRUST);
        var certificate = file(environment, CERTIFICATE);
        var key = file(environment, KEY);
        if (certificate.isPresent() != key.isPresent())
            throw new IOException(CERTIFICATE + " and " + KEY + " must be used together: set both, or neither");
        if (certificate.isPresent() && trust.isEmpty())
            throw new IOException(CERTIFICATE + " needs " + TRUST
                    + ": the file with the CA certificate that issued the nodes' certificates");
        return trust.map(issuers -> new ApiTls(issuers, certificate.map(own -> new Identity(own, key.orElseThrow()))));
    }

    private static Optional<Path> file(Map<String, String> environment, String variable) {
        return Optional.of(environment.getOrDefault(variable, ""))
                .filter(name -> !name.isBlank())
                .map(Path::of);
    }

    /// Installs these settings as the process's default `SSLContext`. Throws `IOException` naming any invalid file.
    public void use() throws IOException {
        SSLContext.setDefault(context());
    }

    /// Creates an `SSLContext` that trusts only the configured CAs, and presents the client certificate, if any.
    public SSLContext context() throws IOException {
        var issuers = PemFile.read(trust).certificates();
        var keys = identity.isPresent() ? keys(identity.get()) : new KeyManager[0];
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keys, trustManagers(issuers).getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(trust + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static KeyManager[] keys(Identity identity) throws IOException {
        var key = PrivateKeyFile.read(identity.key(), Optional.empty());
        try {
            return keyManagers(key, PemFile.read(identity.certificate()).chain())
                    .getKeyManagers();
        } catch (GeneralSecurityException e) {
            throw new IOException(identity.certificate() + " cannot be used: " + e.getMessage(), e);
        }
    }

    /// Returns key managers that present the given certificate chain.
    public static KeyManagerFactory keyManagers(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        var factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(store, NO_PASSWORD);
        return factory;
    }

    /// Returns trust managers that accept certificates signed by one of the given CAs.
    public static TrustManagerFactory trustManagers(List<X509Certificate> issuers)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        for (int i = 0; i < issuers.size(); i++) store.setCertificateEntry("issuer" + i, issuers.get(i));
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }
}
