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
    /// System property: the file to read instead of what the environment names.
    private static final String FILE = "trijet.credentials";

    /// Read at the first use, which `use` is not.
    private static final class Holder {
        private static final OwnCredentials OWN = new OwnCredentials();
    }

    private final Optional<Credentials> known;
    private final CallerIdentity identity;
    private final String trouble;

    private OwnCredentials() {
        Optional<Credentials> found = Optional.empty();
        var wrong = "";
        try {
            found = Credentials.of(environment(), path -> Files.readString(Path.of(path)));
        } catch (IOException | IllegalArgumentException e) {
            wrong = String.valueOf(e.getMessage());
        }
        known = found;
        identity = identityOf(found);
        trouble = wrong;
    }

    private static CallerIdentity identityOf(Optional<Credentials> user) {
        return new CallerIdentity(
                user, ClientTls.context(), "specify its issuer's certificate with TRIJET_TLS_TRUST=FILE");
    }

    /// Another user from this process.
    public static CallerIdentity identityOf(Credentials user) {
        return identityOf(Optional.of(user));
    }

    private static RPCHook hookOf(Credentials user) {
        return new AclClientRPCHook(new SessionCredentials(user.user(), user.secret()));
    }

    /// Empty for nobody.
    public static Optional<Credentials> known() {
        return Holder.OWN.known;
    }

    private static Map<String, String> environment() {
        var file = System.getProperty(FILE, "");
        return file.isEmpty() ? System.getenv() : Map.of(Credentials.FILE, file);
    }

    /// From now on this process is the user in this file. Call it before anything talks to a cluster.
    public static void use(Path file) {
        System.setProperty(FILE, file.toString());
    }

    /// Throws if the environment names credentials that cannot be read.
    public static void check() throws Failure {
        if (!Holder.OWN.trouble.isEmpty())
            throw new Failure(
                    ExitCode.USAGE,
                    "the credentials in the environment cannot be used: " + Holder.OWN.trouble,
                    "TRIJET_CREDENTIALS must name a file with the lines 'accessKey: name' and 'secretKey: secret'");
    }

    /// False if this process is nobody.
    public static boolean areKnown() {
        return known().isPresent();
    }

    /// True if these are this process's own. Takes the same time wherever they differ.
    public static boolean are(Credentials given) {
        return known().filter(own -> MessageDigest.isEqual(
                        own.basic().getBytes(StandardCharsets.UTF_8),
                        given.basic().getBytes(StandardCharsets.UTF_8)))
                .isPresent();
    }

    /// This user, over TLS if this process speaks it.
    public static CallerIdentity identity() {
        return Holder.OWN.identity;
    }

    /// A connection as this user. `patience` is for connecting, and then for each answer.
    public static RemotingClient connect(Address address, Duration patience) throws IOException {
        return RemotingClient.connect(address, patience, identity());
    }

    /// For the official client; null, which it takes, for nobody.
    public static @Nullable RPCHook hook() {
        return known().map(OwnCredentials::hookOf).orElse(null);
    }
}
