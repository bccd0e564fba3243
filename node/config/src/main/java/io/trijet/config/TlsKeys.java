// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.netty.handler.ssl.ClientAuth;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.runtime.tls.CertificateFiles;
import io.trijet.runtime.tls.TlsMode;
import io.trijet.runtime.tls.TlsSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Keys for TLS. `docs/tls.md` shows how to switch it on.
public final class TlsKeys {
    private static final List<Key<?>> ALL = new ArrayList<>();

    static final Key<Optional<Path>> CERTIFICATE = path(
                    "tls-certificate", "PEM file with the node's certificate, and those that lead to its issuer")
            .alias("tls.server.certPath");
    static final Key<Optional<Path>> KEY =
            path("tls-key", "PEM file with the certificate's private key").alias("tls.server.keyPath");
    static final Key<Optional<Path>> KEY_PASSWORD_FILE =
            path("tls-key-password-file", "file with the password of tls-key, if that is encrypted");
    static final Key<Optional<TlsMode>> CLIENTS = key(
                    "tls",
                    "",
                    "whether clients' ports speak TLS: disabled, permissive (both on one port) or enforcing;"
                            + " default: permissive with a certificate, else disabled",
                    TlsKeys::mode)
            .alias("tls.server.mode");
    static final Key<Optional<TlsMode>> MEMBERS = key(
            "member-tls",
            "",
            "whether members talk to each other over TLS: disabled, permissive (where both can) or enforcing;"
                    + " default: as tls",
            TlsKeys::mode);
    public static final Key<Boolean> HTTP =
            key("http-tls", "false", "the control API speaks https instead of http", BooleanWords::parse);
    static final Key<ClientAuth> CLIENT_AUTH = key(
                    "tls-client-auth",
                    "none",
                    "whether clients show a certificate of their own: none, optional or require",
                    text -> Keys.choice(ClientAuth.class, text))
            .alias("tls.server.need.client.auth");
    static final Key<ClientAuth> HTTP_CLIENT_AUTH = key(
            "http-tls-client-auth",
            "none",
            "the same for callers of the control API; probes and Prometheus need one, too, then",
            text -> Keys.choice(ClientAuth.class, text));
    static final Key<Optional<Path>> TRUST = path(
                    "tls-trust", "PEM file with the certificates of those who issue clients' certificates")
            .alias("tls.server.trustCertPath");

    private TlsKeys() {}

    static List<Key<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    static TlsSettings settings(Configuration values) {
        var certificate = values.get(CERTIFICATE);
        var key = values.get(KEY);
        if (certificate.isPresent() != key.isPresent())
            throw new IllegalArgumentException("tls-certificate and tls-key belong together: set both, or neither");
        var files = certificate.map(file ->
                new CertificateFiles(file, key.orElseThrow(), values.get(KEY_PASSWORD_FILE), values.get(TRUST)));
        var clients = values.get(CLIENTS).orElse(files.isPresent() ? TlsMode.PERMISSIVE : TlsMode.DISABLED);
        var asked = new TlsSettings.Asked(values.get(CLIENT_AUTH), values.get(HTTP_CLIENT_AUTH));
        return new TlsSettings(clients, values.get(MEMBERS).orElse(clients), values.get(HTTP), asked, files);
    }

    private static <T> Key<T> key(String name, String defaultText, String meaning, Function<String, T> reader) {
        var key = new Key<>(name, defaultText, meaning, reader);
        ALL.add(key);
        return key;
    }

    private static Key<Optional<Path>> path(String name, String meaning) {
        return key(name, "", meaning, Keys::path).ofPath();
    }

    private static Optional<TlsMode> mode(String text) {
        return text.isBlank() ? Optional.empty() : Optional.of(Keys.choice(TlsMode.class, text));
    }
}
