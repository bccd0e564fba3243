// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.ApiTls;
import io.trijet.runtime.ClusterSecret;
import io.trijet.runtime.OwnersFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

/// Keys for people who log in at an OpenID Connect provider.
final class LoginKeys {
    private static final int KEY_BYTES = 32;

    static final Key<String> ISSUER = new Key<>(
            "oidc-issuer",
            "",
            "OpenID Connect provider at which people log in to the console, as https://login.example.com/realms/main",
            String::strip);
    static final Key<String> CLIENT_ID =
            new Key<>("oidc-client-id", "trijet", "what the provider calls this cluster", String::strip);
    static final Key<Optional<Path>> CLIENT_SECRET = new Key<>(
                    "oidc-client-secret-file",
                    "",
                    "file of mode 600 with the secret that the provider gave this cluster; empty: it wants none",
                    Keys::path)
            .ofPath();
    static final Key<String> ROLES = new Key<>(
            "oidc-roles-claim",
            "groups",
            "claim of the provider's tokens with a person's roles, as groups or realm_access.roles",
            String::strip);
    static final Key<Optional<Path>> TRUST = new Key<>(
                    "oidc-trust",
                    "",
                    "PEM file with the issuers of the provider's certificate; empty: the public ones",
                    Keys::path)
            .ofPath();

    private LoginKeys() {}

    static List<Key<?>> all() {
        return List.of(ISSUER, CLIENT_ID, CLIENT_SECRET, ROLES, TRUST);
    }

    /// Empty if people do not log in. Without a cluster's secret each node knows only who logged in there.
    static Optional<LoginSettings> settings(Configuration values, Optional<ClusterSecret> secret)
            throws ConfigException {
        var issuer = values.get(ISSUER);
        if (issuer.isEmpty()) return Optional.empty();
        var trust = values.get(TRUST);
        var clientSecret = values.get(CLIENT_SECRET);
        try {
            return Optional.of(new LoginSettings(
                    LoginSettings.checked(URI.create(issuer)),
                    values.get(CLIENT_ID),
                    clientSecret.isEmpty()
                            ? Optional.empty()
                            : Optional.of(OwnersFile.read(CLIENT_SECRET.name(), clientSecret.get())
                                    .strip()),
                    values.get(ROLES),
                    trust.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new ApiTls(trust.get(), Optional.empty()).context()),
                    new SecretKeySpec(
                            secret.map(known -> known.derivedKey("people's sessions"))
                                    .orElseGet(LoginKeys::random),
                            "HmacSHA256")));
        } catch (IOException e) {
            throw new ConfigException("people cannot log in: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(ISSUER + " is '" + issuer + "': " + e.getMessage(), e);
        }
    }

    private static byte[] random() {
        var key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return key;
    }
}
