// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.ApiTls;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.text.BooleanWords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// Keys for registering with Apache RocketMQ's name servers, and for RocketMQ brokers that register here. See
/// `docs/migrate.md`.
final class RegistrationKeys {
    private static final String HINT = "register-with-trust = FILE names its CA";

    static final Key<List<Address>> NAME_SERVERS = new Key<>(
            "register-with",
            "",
            "RocketMQ name servers to register the broker names with: host:9876;host:9876",
            RegistrationKeys::addresses);
    static final Key<Optional<Path>> USER_FILE = new Key<>(
                    "register-with-user-file",
                    "",
                    "file (mode 600) with accessKey and secretKey for these name servers",
                    KeyValues::path)
            .ofPath();
    static final Key<Optional<Path>> TRUST = new Key<>(
                    "register-with-trust", "", "PEM file with these name servers' CAs; enables TLS", KeyValues::path)
            .ofPath();

    static final Key<Boolean> FOREIGN_BROKERS = new Key<>(
            "foreign-brokers",
            "false",
            "let RocketMQ brokers register with this node's name server",
            BooleanWords::parse);

    private RegistrationKeys() {}

    static List<Key<?>> all() {
        return List.of(NAME_SERVERS, USER_FILE, TRUST, FOREIGN_BROKERS);
    }

    /// Returns the settings for registering with external name servers. `shareAddress` is true if several shards
    /// share one client address, which makes registration impossible.
    static RegistrationSettings settings(Configuration values, boolean shareAddress) throws ConfigException {
        var nameServers = values.get(NAME_SERVERS);
        if (nameServers.isEmpty()) return RegistrationSettings.NONE;
        if (shareAddress)
            throw new ConfigException("register-with needs an address for each broker name, because name"
                    + " servers identify brokers by address: set group-ports to free ports");
        var identity = new CallerIdentity(user(values.get(USER_FILE)), tls(values.get(TRUST)), HINT);
        return new RegistrationSettings(nameServers, identity);
    }

    private static List<Address> addresses(String text) {
        return Stream.of(text.split("[;,]", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .map(Address::parse)
                .distinct()
                .toList();
    }

    private static Optional<Credentials> user(Optional<Path> file) throws ConfigException {
        return file.isEmpty() ? Optional.empty() : Optional.of(AccessKeys.credentials(USER_FILE.name(), file.get()));
    }

    private static Optional<SSLContext> tls(Optional<Path> trust) throws ConfigException {
        if (trust.isEmpty()) return Optional.empty();
        try {
            return Optional.of(new ApiTls(trust.get(), Optional.empty()).context());
        } catch (IOException e) {
            throw new ConfigException(TRUST.name() + " cannot be used: " + e.getMessage(), e);
        }
    }
}
