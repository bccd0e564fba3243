// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.SecretPlaceholders;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.protocol.text.Units;
import io.trijet.runtime.ClusterSecret;
import io.trijet.runtime.SecretFile;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Keys for authentication and authorization.
public final class AccessKeys {
    private static final int MAX_PORT = 65_535;

    static final Key<AccessMode> AUTHENTICATION = new Key<>(
                    "authentication",
                    "disabled",
                    "disabled, permissive (only log violations) or enforcing (clients need a user with permissions)",
                    text -> KeyValues.choice(AccessMode.class, text))
            .alias("authenticationEnabled", AccessKeys::modeOfSwitch)
            .alias("authorizationEnabled", AccessKeys::modeOfSwitch);
    static final Key<Optional<Path>> FIRST_USER_FILE = new Key<>(
                    "first-user-file",
                    "",
                    "file (mode 600) with accessKey and secretKey of the initial super user",
                    KeyValues::path)
            .ofPath();
    static final Key<Boolean> AUDIT_LOG =
            new Key<>("audit-log", "false", "log every administrative request with its user", BooleanWords::parse);
    public static final Key<Optional<Path>> AUDIT_FILE = new Key<>(
                    "audit-file",
                    "",
                    "separate file for the audit log and denied requests;"
                            + " enables audit-log; rotated daily and at 64 MiB, kept 90 days",
                    KeyValues::path)
            .ofPath();
    public static final Key<Long> AUDIT_RETENTION_SIZE = new Key<>(
            "audit-retention-size",
            "1024TiB",
            "total size of rotated audit files above which the oldest are deleted; at least 128MiB",
            Units::bytes);
    static final Key<Set<String>> HTTP_OPEN = new Key<>(
            "http-open",
            "health,metrics",
            "HTTP routes open to anonymous remote callers when"
                    + " authentication is enforcing: health, metrics, or none",
            AccessKeys::pages);
    static final Key<Boolean> HTTP_TRUST_LOCAL = new Key<>(
            "http-trust-local",
            "true",
            "local processes need no user or token for HTTP; disable behind a local proxy",
            BooleanWords::parse);
    static final Key<Optional<URI>> HTTP_PUBLIC_URL = new Key<>(
            "http-public-url",
            "",
            "console URL behind a reverse proxy or Ingress (https://mq.example.com)",
            AccessKeys::publicUrl);
    private static final Key<Integer> MAX_USERS = new Key<>(
            "max-users",
            Integer.toString(AccessSettings.disabled().maxUsers()),
            "users in the cluster",
            Integer::valueOf);

    private AccessKeys() {}

    static List<Key<?>> all() {
        return List.of(
                AUTHENTICATION,
                FIRST_USER_FILE,
                AUDIT_LOG,
                AUDIT_FILE,
                AUDIT_RETENTION_SIZE,
                HTTP_OPEN,
                HTTP_TRUST_LOCAL,
                HTTP_PUBLIC_URL,
                MAX_USERS);
    }

    static AccessSettings settings(Configuration values, Optional<ClusterSecret> secret) throws ConfigException {
        return new AccessSettings(
                values.get(AUTHENTICATION),
                secret.map(known -> UserSecrets.sealedWith(known.derivedKey("users' secrets")))
                        .orElseGet(UserSecrets::unsealed),
                firstUser(values.get(FIRST_USER_FILE)),
                values.get(AUDIT_LOG) || values.get(AUDIT_FILE).isPresent(),
                values.get(MAX_USERS));
    }

    private static Optional<Credentials> firstUser(Optional<Path> file) throws ConfigException {
        if (file.isEmpty()) return Optional.empty();
        var user = credentials(FIRST_USER_FILE.name(), file.get());
        if (SecretPlaceholders.isPlaceholder(user.secret()))
            throw new ConfigException(
                    FIRST_USER_FILE.name() + " " + file.get() + " " + SecretPlaceholders.NOT_A_SECRET);
        return Optional.of(user);
    }

    /// Reads credentials from a file that other users must not be able to access. `key` is the configuration key
    /// that names the file.
    static Credentials credentials(String key, Path file) throws ConfigException {
        try {
            return Credentials.parse(SecretFile.read(key, file));
        } catch (IOException e) {
            throw new ConfigException(key + " cannot be used: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key + " " + file + ": " + e.getMessage(), e);
        }
    }

    private static Set<String> pages(String text) {
        var names = text.strip().toLowerCase(Locale.ROOT);
        if (names.isEmpty() || names.equals("none")) return Set.of();
        var pages = Set.copyOf(List.of(names.split(" *, *", -1)));
        if (!Set.of("health", "metrics").containsAll(pages))
            throw new IllegalArgumentException("expected health, metrics, both, or none");
        return pages;
    }

    private static Optional<URI> publicUrl(String text) {
        if (text.isBlank()) return Optional.empty();
        var expected = "expected https://HOST or http://HOST, with a port if needed; a path is not supported";
        if (!text.strip().matches("(?i)https?://[^/?#@]+/?")) throw new IllegalArgumentException(expected);
        try {
            var url = new URI(text.strip()).parseServerAuthority();
            if (url.getPort() == 0 || url.getPort() > MAX_PORT) throw new IllegalArgumentException(expected);
            return Optional.of(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    private static String modeOfSwitch(String enabled) {
        return BooleanWords.parse(enabled) ? "enforcing" : "disabled";
    }
}
