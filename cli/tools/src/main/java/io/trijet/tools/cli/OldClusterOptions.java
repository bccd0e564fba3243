// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.ApiTls;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.protocol.access.Credentials;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.takeover.InventoryReader;
import io.trijet.tools.takeover.RemoteCluster;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/// The options for the old cluster's address and credentials, together with the usual ones for this cluster.
final class OldClusterOptions extends CommandContext {
    @Option(
            names = "--from",
            paramLabel = "HOST:9876;...",
            description = "all name servers that the old cluster's clients use (default:"
                    + " from register-with and foreign-brokers in the node's configuration)")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--from-user-file",
            paramLabel = "FILE",
            description = "file with the accessKey and secretKey of a super user of the old cluster, if it has users")
    private Optional<Path> userFile = Optional.empty();

    @Option(
            names = "--from-trust",
            paramLabel = "FILE",
            description = "PEM file with the issuers of the old cluster's certificates, if it uses TLS")
    private Optional<Path> trust = Optional.empty();

    /// Returns the Trijet cluster that is the target of the migration.
    RemoteCluster own() throws Failure {
        return new RemoteCluster(Connections.parseNameServers(cluster().nameServers()), OwnCredentials.identity());
    }

    /// Returns a reader for the old cluster. It excludes this cluster's broker names, which may be registered with
    /// the same name servers.
    InventoryReader reader() throws Failure {
        return new InventoryReader(old(), own().ownBrokerNames());
    }

    /// Returns a reader for the old cluster, even if the Trijet cluster is not running yet.
    InventoryReader readerAlone() throws Failure {
        try {
            return reader();
        } catch (Failure e) {
            if (e.code() != ExitCode.UNREACHABLE) throw e;
            return new InventoryReader(old(), Set.of());
        }
    }

    RemoteCluster old() throws Failure {
        var named = from.isPresent() ? from.get() : configured();
        if (named.isBlank())
            throw new Failure(
                    ExitCode.USAGE, "the old cluster's address is not specified", "--from HOST:9876;HOST:9876");
        return new RemoteCluster(Connections.parseNameServers(named.replace(',', ';')), identity());
    }

    /// Returns the old cluster's name servers from the node's configuration. Includes this cluster's name servers
    /// if old brokers register with them, since clients may use those too.
    private String configured() throws Failure {
        var file = cluster().file();
        if (file.isEmpty()) return "";
        var values = file.get().values();
        var theirs = values.getOrDefault("register-with", "");
        boolean areRegistered =
                values.getOrDefault("foreign-brokers", "").strip().equalsIgnoreCase("true");
        return areRegistered ? theirs + ";" + cluster().nameServers() : theirs;
    }

    private CallerIdentity identity() throws Failure {
        Optional<Credentials> user =
                userFile.isEmpty() ? Optional.empty() : Optional.of(CredentialsFile.read(userFile.get()));
        try {
            Optional<SSLContext> tls = trust.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ApiTls(trust.get(), Optional.empty()).context());
            return new CallerIdentity(user, tls, "specify its issuer's certificate with --from-trust FILE");
        } catch (IOException | IllegalArgumentException e) {
            throw new Failure(
                    ExitCode.USAGE,
                    "cannot query the old cluster: " + e.getMessage(),
                    "--from-trust must contain the certificates of its issuers",
                    e);
        }
    }
}
