// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.access.Credentials;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/// The user as which this process talks to clusters. It comes from the environment (`Credentials.of`), never from the
/// command line, which other users can read. Read once, on first use. Anonymous if the environment names no user.
public final class OwnCredentials {
    /// The system property that names a credentials file, overriding the environment.
    private static final String FILE = "trijet.credentials";

    /// Loads the credentials lazily, so that `use` can select a file first.
    private static final class Holder {
        private static final OwnCredentials OWN = new OwnCredentials();
    }

    private final Optional<Credentials> known;
    private final CallerIdentity identity;
    private final String loadError;

    private OwnCredentials() {
        Optional<Credentials> found = Optional.empty();
        var error = "";
        try {
            found = Credentials.of(environment(), path -> Files.readString(Path.of(path)));
        } catch (IOException | IllegalArgumentException e) {
            error = String.valueOf(e.getMessage());
        }
        known = found;
        identity = identityOf(found);
        loadError = error;
    }

    private static CallerIdentity identityOf(Optional<Credentials> user) {
        return new CallerIdentity(
                user, ClientTls.context(), "specify its issuer's certificate with TRIJET_TLS_TRUST=FILE");
    }

    /// Returns an identity for the given user, with this process's TLS settings.
    public static CallerIdentity identityOf(Credentials user) {
        return identityOf(Optional.of(user));
    }

    private static RPCHook hookOf(Credentials user) {
        return new AclClientRPCHook(new SessionCredentials(user.user(), user.secret()));
    }

    /// Returns this process's credentials, or empty if it is anonymous.
    public static Optional<Credentials> known() {
        return Holder.OWN.known;
    }

    private static Map<String, String> environment() {
        var file = System.getProperty(FILE, "");
        return file.isEmpty() ? System.getenv() : Map.of(Credentials.FILE, file);
    }

    /// Selects the credentials file for this process. Must be called before the first request to a cluster.
    public static void use(Path file) {
        System.setProperty(FILE, file.toString());
    }

    /// Throws if the environment names credentials that cannot be read.
    public static void check() throws Failure {
        if (!Holder.OWN.loadError.isEmpty())
            throw new Failure(
                    ExitCode.USAGE,
                    "the credentials in the environment cannot be used: " + Holder.OWN.loadError,
                    "TRIJET_CREDENTIALS must name a file with the lines 'accessKey: name' and 'secretKey: secret'");
    }

    /// Returns whether this process has credentials.
    public static boolean areKnown() {
        return known().isPresent();
    }

    /// Returns whether the given credentials equal this process's, using a constant-time comparison.
    public static boolean matches(Credentials given) {
        return known().filter(own -> MessageDigest.isEqual(
                        own.basic().getBytes(StandardCharsets.UTF_8),
                        given.basic().getBytes(StandardCharsets.UTF_8)))
                .isPresent();
    }

    /// Returns this process's identity: its credentials, and its TLS context if TLS is enabled.
    public static CallerIdentity identity() {
        return Holder.OWN.identity;
    }

    /// Opens a connection with this process's identity. The timeout applies to connecting, and to each response.
    public static RemotingClient connect(Address address, Duration timeout) throws IOException {
        return RemotingClient.connect(address, timeout, identity());
    }

    /// Returns the official client's authentication hook, or null, which that client accepts, if this process is
    /// anonymous.
    public static @Nullable RPCHook hook() {
        return known().map(OwnCredentials::hookOf).orElse(null);
    }
}
