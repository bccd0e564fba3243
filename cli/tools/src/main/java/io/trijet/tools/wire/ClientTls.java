// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.ApiTls;
import io.trijet.api.PrivateKeyFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.rocketmq.remoting.netty.TlsHelper;

/// TLS for programs that talk to a cluster, enabled if the environment names trusted issuers (`ApiTls`). It applies to
/// the whole process, including the official client.
public final class ClientTls {
    /// The system property that enables TLS in the official client.
    private static final String ENABLED = "tls.enable";

    private ClientTls() {}

    /// Enables TLS if the environment names trusted issuers. Must be called before the official client is used,
    /// because it reads its properties only once.
    public static void configure(Map<String, String> environment) throws IOException {
        var named = ApiTls.of(environment);
        if (named.isPresent()) use(named.get());
    }

    /// Enables TLS for this process, trusting the issuer certificates in the given file.
    public static void trust(Path issuers) throws IOException {
        use(new ApiTls(issuers, Optional.empty()));
    }

    private static void use(ApiTls tls) throws IOException {
        tls.use();
        System.setProperty(ENABLED, "true");
        // Disable test mode, in which the official client trusts any certificate. Also ignore its local
        // configuration file, which could enable that mode again.
        System.setProperty("tls.test.mode.enable", "false");
        System.setProperty("tls.config.file", "");
        System.setProperty("tls.client.authServer", "true");
        System.setProperty("tls.client.trustCertPath", tls.trust().toString());
        if (tls.identity().isPresent()) setClientIdentity(tls.identity().get());
    }

    /// Sets the official client's certificate and key. The key is converted to PKCS#8, the only format that the
    /// client reads.
    private static void setClientIdentity(ApiTls.Identity own) throws IOException {
        var key = PrivateKeyFile.read(own.key(), Optional.empty()).getEncoded();
        var pem = "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
        TlsHelper.registerDecryptionStrategy(
                (_, _) -> new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        System.setProperty("tls.client.certPath", own.certificate().toString());
        System.setProperty("tls.client.keyPath", own.key().toString());
    }

    /// Returns whether this process connects to clusters over TLS.
    public static boolean isOn() {
        return Boolean.getBoolean(ENABLED);
    }

    /// Returns the SSL context for connections, or empty if TLS is disabled.
    static Optional<SSLContext> context() {
        try {
            return isOn() ? Optional.of(SSLContext.getDefault()) : Optional.empty();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("TLS cannot be used: " + e.getMessage(), e);
        }
    }
}
