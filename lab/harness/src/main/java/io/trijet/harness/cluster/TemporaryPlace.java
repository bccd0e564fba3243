// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/// Option `--data` of the commands that start their own clusters.
public final class TemporaryPlace {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "parent directory for the clusters' data and logs (default: the system's temporary directory)")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    public Path path() {
        return data;
    }
}
