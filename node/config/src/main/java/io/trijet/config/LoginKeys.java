// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.ApiTls;
import io.trijet.runtime.ClusterSecret;
import io.trijet.runtime.SecretFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

/// Keys for login through an OpenID Connect provider.
final class LoginKeys {
    private static final int KEY_BYTES = 32;

    static final Key<String> ISSUER = new Key<>(
            "oidc-issuer",
            "",
            "OpenID Connect provider for console login (https://login.example.com/realms/main)",
            String::strip);
    static final Key<String> CLIENT_ID =
            new Key<>("oidc-client-id", "trijet", "client id at the provider", String::strip);
    static final Key<Optional<Path>> CLIENT_SECRET = new Key<>(
                    "oidc-client-secret-file", "", "file (mode 600) with the client secret, if any", KeyValues::path)
            .ofPath();
    static final Key<List<String>> SCOPES = new Key<>(
            "oidc-scopes",
            "openid,profile,email",
            "scopes requested at login; Okta and Dex also need groups",
            LoginKeys::scopes);
    static final Key<String> ROLES = new Key<>(
            "oidc-roles-claim", "groups", "token claim with the roles, such as realm_access.roles", String::strip);
    static final Key<RoleMapping> ROLE_MAPPING = new Key<>(
            "oidc-role-mapping",
            "",
            "roles per claim value (Domain Admins -> operators;"
                    + " org:team -> developers,readers); default: values are role names",
            RoleMapping::parse);
    static final Key<Optional<Path>> TRUST = new Key<>(
                    "oidc-trust", "", "PEM file with the provider's CAs; default: public CAs", KeyValues::path)
            .ofPath();

    private LoginKeys() {}

    static List<Key<?>> all() {
        return List.of(ISSUER, CLIENT_ID, CLIENT_SECRET, SCOPES, ROLES, ROLE_MAPPING, TRUST);
    }

    /// Parses scopes separated by commas or spaces (RFC 6749 3.3). Always adds `openid`, without which a provider
    /// issues no ID token.
    private static List<String> scopes(String text) {
        var scopes = new LinkedHashSet<>(List.of("openid"));
        for (var scope : text.split("[,\\s]+", -1)) {
            if (!scope.matches("[!-~&&[^\"\\\\]]*"))
                throw new IllegalArgumentException("expected scopes such as openid,profile,email,groups");
            if (!scope.isEmpty()) scopes.add(scope);
        }
        return List.copyOf(scopes);
    }

    /// Returns the login settings; empty if no provider is configured. Without a cluster secret, a session is valid
    /// only on the node that created it.
    static Optional<LoginSettings> settings(Configuration values, Optional<ClusterSecret> secret)
            throws ConfigException {
        var issuer = values.get(ISSUER);
        if (issuer.isEmpty()) return Optional.empty();
        if (values.get(CLIENT_ID).isEmpty())
            throw new ConfigException(CLIENT_ID + " is empty: set it to this cluster's client id at the provider");
        var trust = values.get(TRUST);
        var clientSecret = values.get(CLIENT_SECRET);
        try {
            return Optional.of(new LoginSettings(
                    LoginSettings.checked(URI.create(issuer)),
                    values.get(CLIENT_ID),
                    clientSecret.isEmpty()
                            ? Optional.empty()
                            : Optional.of(SecretFile.read(CLIENT_SECRET.name(), clientSecret.get())
                                            .strip())
                                    .filter(text -> !text.isEmpty()),
                    values.get(SCOPES),
                    values.get(ROLES),
                    values.get(ROLE_MAPPING),
                    trust.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new ApiTls(trust.get(), Optional.empty()).context()),
                    new SecretKeySpec(
                            secret.map(known -> known.derivedKey("people's sessions"))
                                    .orElseGet(LoginKeys::random),
                            "HmacSHA256")));
        } catch (IOException e) {
            throw new ConfigException("OpenID Connect login cannot be used: " + e.getMessage(), e);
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
