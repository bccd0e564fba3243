// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/// Option `--data` of the commands that bring clusters of their own.
public final class TemporaryPlace {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "where clusters' directories and logs are made (default: the system's temporary directory)")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    public Path path() {
        return data;
    }
}
