// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.config.ClusterAddresses;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.config.WrittenValue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;

/// The configuration file of this machine's node, as a source of the cluster's address.
record NodeFile(Path path, Map<String, String> values) {
    static final Path USUAL = Path.of(ClusterAddresses.USUAL_FILE);

    /// The named file, or the usual one if it is there and may be read.
    static Optional<NodeFile> find(Optional<Path> named, Path usual) throws Failure {
        if (named.isPresent()) return Optional.of(read(named.get()));
        return Files.isReadable(usual) ? Optional.of(read(usual)) : Optional.empty();
    }

    private static NodeFile read(Path path) throws Failure {
        try {
            var problems = new ArrayList<String>();
            var values = ConfigText.of(Files.readAllBytes(path)).values(problems);
            if (!problems.isEmpty()) throw refusal(path, problems.getFirst(), new IOException(problems.toString()));
            return new NodeFile(path, values);
        } catch (IOException | IllegalArgumentException e) {
            throw refusal(path, "it cannot be read: " + e, e);
        }
    }

    private static Failure refusal(Path path, String why, Exception e) {
        return new Failure(
                ExitCode.CONFIGURATION,
                "cannot get the cluster's address from the configuration " + path + ": " + why,
                "specify another file, or the cluster's address, with --cluster",
                e);
    }

    ClusterAddresses addresses() throws Failure {
        try {
            return ClusterAddresses.of(values, System.getenv());
        } catch (IllegalArgumentException e) {
            throw refusal(path, String.valueOf(e.getMessage()), e);
        }
    }

    /// The node's data directory.
    Path data() throws Failure {
        var written = Optional.ofNullable(System.getenv("TRIJET_DATA"))
                .or(() -> Optional.ofNullable(values.get("data")))
                .or(() -> Optional.ofNullable(values.get("storePathRootDir")))
                .orElse("data");
        try {
            return Path.of(WrittenValue.path(
                    written,
                    System.getProperty("user.home"),
                    place -> !place.isEmpty() && Files.exists(Path.of(place))));
        } catch (InvalidPathException e) {
            throw refusal(path, "data is not a valid path: " + written, e);
        } catch (IllegalArgumentException e) {
            throw refusal(path, "data: " + e.getMessage(), e);
        }
    }
}
