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
record LocalNodeFile(Path path, Map<String, String> values) {
    static final Path DEFAULT_PATH = Path.of(ClusterAddresses.DEFAULT_FILE);

    /// Reads the specified file, or else the default file if it exists and is readable.
    static Optional<LocalNodeFile> find(Optional<Path> named, Path usual) throws Failure {
        if (named.isPresent()) return Optional.of(read(named.get()));
        return Files.isReadable(usual) ? Optional.of(read(usual)) : Optional.empty();
    }

    private static LocalNodeFile read(Path path) throws Failure {
        try {
            var problems = new ArrayList<String>();
            var values = ConfigText.of(Files.readAllBytes(path)).values(problems);
            if (!problems.isEmpty()) throw rejection(path, problems.getFirst(), new IOException(problems.toString()));
            return new LocalNodeFile(path, values);
        } catch (IOException | IllegalArgumentException e) {
            throw rejection(path, "it cannot be read: " + e, e);
        }
    }

    private static Failure rejection(Path path, String why, Exception e) {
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
            throw rejection(path, String.valueOf(e.getMessage()), e);
        }
    }

    /// Returns the node's data directory.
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
            throw rejection(path, "data is not a valid path: " + written, e);
        } catch (IllegalArgumentException e) {
            throw rejection(path, "data: " + e.getMessage(), e);
        }
    }
}
