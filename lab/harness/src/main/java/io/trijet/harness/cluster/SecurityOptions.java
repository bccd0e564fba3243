// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/// Options `--users` and `--tls` of the commands that start clusters.
public final class SecurityOptions {
    @Option(names = "--users", description = "require authentication; the users are created automatically")
    private boolean users;

    @Option(names = "--tls", description = "require TLS for clients and members, with a generated certificate")
    private boolean tls;

    public ClusterSecurity.Options options() {
        return new ClusterSecurity.Options(users, tls);
    }

    public boolean isRequested() {
        return users || tls;
    }

    /// The credentials and TLS certificates generated for temporary clusters. Closing this deletes their files.
    public record Temporary(ClusterSecurity security, CleanUp cleanUp) implements AutoCloseable {
        @Override
        public void close() {
            cleanUp.close();
        }
    }

    /// Generates the requested credentials and TLS certificates in a new subdirectory of `parentDirectory`, and
    /// configures this process's clients to use them.
    public Temporary open(Path parentDirectory) throws ClusterException, InterruptedException {
        var place = TemporaryCluster.place(parentDirectory, "trijet-security-");
        var cleanUp = CleanUp.of("remove-security", () -> remove(place));
        try {
            var security = ClusterSecurity.in(place, options(), NodeCommand.ofThisProcess());
            security.use();
            return new Temporary(security, cleanUp);
        } catch (ClusterException | InterruptedException | RuntimeException e) {
            cleanUp.close();
            throw e;
        }
    }

    private static void remove(Path place) {
        try {
            ClusterDirectory.deleteTree(place);
        } catch (IOException e) {
            System.err.println("trijet: " + place + " could not be removed: " + e.getMessage());
        }
    }
}
