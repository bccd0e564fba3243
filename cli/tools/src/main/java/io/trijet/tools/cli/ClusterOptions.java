// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options `-c` and `--namesrv`. `Connections` decides which address counts.
class ClusterOptions {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "configuration of this machine's node, which says where the cluster is (default:"
                    + " /etc/trijet/trijet.conf, if it is there)")
    private Optional<Path> config = Optional.empty();

    @Option(
            names = "--namesrv",
            paramLabel = "HOST:PORT;...",
            description = "name servers (default: as -c says, or NAMESRV_ADDR, or 127.0.0.1:9876;9877;9878)")
    private Optional<String> nameServers = Optional.empty();

    private final Path usualFile;

    ClusterOptions(Path usualFile) {
        this.usualFile = usualFile;
    }

    /// The configuration of this machine's node; empty if there is none.
    final Optional<NodeFile> file() throws Failure {
        return NodeFile.find(config, usualFile);
    }

    final boolean hasFileOption() {
        return config.isPresent();
    }

    final Optional<String> nameServersOption() {
        return nameServers;
    }
}
