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
    /// The official client's own property.
    private static final String ENABLED = "tls.enable";

    private ClientTls() {}

    /// Call it first: the official client reads its properties once.
    public static void configure(Map<String, String> environment) throws IOException {
        var named = ApiTls.of(environment);
        if (named.isPresent()) use(named.get());
    }

    /// The same with the file of issuers itself.
    public static void trust(Path issuers) throws IOException {
        use(new ApiTls(issuers, Optional.empty()));
    }

    private static void use(ApiTls tls) throws IOException {
        tls.use();
        System.setProperty(ENABLED, "true");
        // Otherwise the official client trusts whatever certificate it is shown. A file on this machine may set the
        // same.
        System.setProperty("tls.test.mode.enable", "false");
        System.setProperty("tls.config.file", "");
        System.setProperty("tls.client.authServer", "true");
        System.setProperty("tls.client.trustCertPath", tls.trust().toString());
        if (tls.identity().isPresent()) show(tls.identity().get());
    }

    /// The official client reads keys in PKCS#8 only, so it gets ours in that form.
    private static void show(ApiTls.Identity own) throws IOException {
        var key = PrivateKeyFile.read(own.key(), Optional.empty()).getEncoded();
        var pem = "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
        TlsHelper.registerDecryptionStrategy(
                (_, _) -> new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        System.setProperty("tls.client.certPath", own.certificate().toString());
        System.setProperty("tls.client.keyPath", own.key().toString());
    }

    /// True if this process speaks TLS with clusters.
    public static boolean isOn() {
        return Boolean.getBoolean(ENABLED);
    }

    /// What connections are secured with; empty if they are plain text.
    static Optional<SSLContext> context() {
        try {
            return isOn() ? Optional.of(SSLContext.getDefault()) : Optional.empty();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("TLS cannot be used: " + e.getMessage(), e);
        }
    }
}
