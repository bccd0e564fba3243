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

/// Keys for TLS. `docs/tls.md` shows how to enable it.
public final class TlsKeys {
    private static final List<Key<?>> ALL = new ArrayList<>();

    static final Key<Optional<Path>> CERTIFICATE = path("tls-certificate", "PEM file with the node's certificate chain")
            .alias("tls.server.certPath");
    static final Key<Optional<Path>> KEY =
            path("tls-key", "PEM file with the private key").alias("tls.server.keyPath");
    static final Key<Optional<Path>> KEY_PASSWORD_FILE =
            path("tls-key-password-file", "file with the password of an encrypted tls-key");
    static final Key<Optional<TlsMode>> CLIENTS = key(
                    "tls",
                    "",
                    "client TLS: disabled, permissive (also plaintext) or enforcing;"
                            + " default: permissive with a certificate, else disabled",
                    TlsKeys::mode)
            .alias("tls.server.mode");
    static final Key<Optional<TlsMode>> MEMBERS = key(
            "member-tls",
            "",
            "TLS between members: disabled, permissive (if both can) or enforcing; default: as tls",
            TlsKeys::mode);
    public static final Key<Boolean> HTTP =
            key("http-tls", "false", "serve the control API over HTTPS", BooleanWords::parse);
    static final Key<ClientAuth> CLIENT_AUTH = key(
                    "tls-client-auth",
                    "none",
                    "client certificates on all client ports: none, optional or require",
                    text -> KeyValues.choice(ClientAuth.class, text))
            .alias("tls.server.need.client.auth");
    static final Key<Optional<ClientAuth>> GRPC_CLIENT_AUTH = key(
            "grpc-tls-client-auth",
            "",
            "overrides tls-client-auth on the gRPC port: none, optional or require",
            text -> text.isBlank() ? Optional.empty() : Optional.of(KeyValues.choice(ClientAuth.class, text)));
    static final Key<ClientAuth> HTTP_CLIENT_AUTH = key(
            "http-tls-client-auth",
            "none",
            "client certificates for the control API, probes and Prometheus: none, optional or require",
            text -> KeyValues.choice(ClientAuth.class, text));
    static final Key<Optional<Path>> TRUST =
            path("tls-trust", "PEM file with the CAs of client certificates").alias("tls.server.trustCertPath");

    private TlsKeys() {}

    static List<Key<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    static TlsSettings settings(Configuration values) {
        var certificate = values.get(CERTIFICATE);
        var key = values.get(KEY);
        if (certificate.isPresent() != key.isPresent())
            throw new IllegalArgumentException(
                    "tls-certificate and tls-key must be set together: set both, or neither");
        var files = certificate.map(file ->
                new CertificateFiles(file, key.orElseThrow(), values.get(KEY_PASSWORD_FILE), values.get(TRUST)));
        var clients = values.get(CLIENTS).orElse(files.isPresent() ? TlsMode.PERMISSIVE : TlsMode.DISABLED);
        var clientAuth = values.get(CLIENT_AUTH);
        var asked = new TlsSettings.ClientAuthPolicy(
                clientAuth, values.get(GRPC_CLIENT_AUTH).orElse(clientAuth), values.get(HTTP_CLIENT_AUTH));
        return new TlsSettings(clients, values.get(MEMBERS).orElse(clients), values.get(HTTP), asked, files);
    }

    private static <T> Key<T> key(String name, String defaultText, String meaning, Function<String, T> reader) {
        var key = new Key<>(name, defaultText, meaning, reader);
        ALL.add(key);
        return key;
    }

    private static Key<Optional<Path>> path(String name, String meaning) {
        return key(name, "", meaning, KeyValues::path).ofPath();
    }

    private static Optional<TlsMode> mode(String text) {
        return text.isBlank() ? Optional.empty() : Optional.of(KeyValues.choice(TlsMode.class, text));
    }
}
