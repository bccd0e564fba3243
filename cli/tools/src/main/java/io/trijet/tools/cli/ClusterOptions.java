// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.ClusterAddress;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/// The options `--cluster`, `-c` and `--namesrv`. `Connections` decides which address takes precedence.
class ClusterOptions {
    @Option(
            names = "--cluster",
            paramLabel = "ADDRESS",
            converter = AddressConverter.class,
            description = "the cluster: a node's URL, name servers such as mq1:9876,mq2:9876,"
                    + " or a node's configuration file (default: TRIJET_URL,"
                    + " /etc/trijet/trijet.conf, NAMESRV_ADDR, or this machine)")
    private Optional<ClusterAddress> cluster = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "the same as --cluster FILE")
    private Optional<Path> config = Optional.empty();

    @Option(names = "--namesrv", paramLabel = "HOST:PORT;...", description = "the same as --cluster HOST:PORT")
    private Optional<String> nameServers = Optional.empty();

    private final Path usualFile;

    /// Reads the value of `--cluster`.
    static final class AddressConverter implements ITypeConverter<ClusterAddress> {
        @Override
        public ClusterAddress convert(String text) {
            return UnitOptions.converted(text, ClusterAddress::parse);
        }
    }

    ClusterOptions(Path usualFile) {
        this.usualFile = usualFile;
    }

    /// Returns the local node's configuration file, or empty if there is none.
    final Optional<LocalNodeFile> file() throws Failure {
        requireOnce(config.isPresent() && clusterFile().isPresent(), "-c");
        return LocalNodeFile.find(config.or(this::clusterFile), usualFile);
    }

    final boolean hasFileOption() {
        return config.isPresent() || clusterFile().isPresent();
    }

    final Optional<String> nameServersOption() {
        return nameServers.or(this::clusterNameServers);
    }

    private Optional<Path> clusterFile() {
        return cluster.orElse(null) instanceof ClusterAddress.ConfigFile(var path)
                ? Optional.of(path)
                : Optional.empty();
    }

    private Optional<String> clusterNameServers() {
        return cluster.orElse(null) instanceof ClusterAddress.NameServers(var addresses)
                ? Optional.of(addresses)
                : Optional.empty();
    }

    /// Returns the URLs given with `--cluster`, if any.
    final List<String> clusterUrls() {
        return cluster.orElse(null) instanceof ClusterAddress.Urls(var urls) ? urls : List.of();
    }

    /// Fails if `--cluster` and another option give the same kind of address: one of them would be ignored.
    final void requireEachKindOnce(boolean hasUrlOption) throws Failure {
        requireOnce(nameServers.isPresent() && clusterNameServers().isPresent(), "--namesrv");
        requireOnce(hasUrlOption && !clusterUrls().isEmpty(), "--url or --node-urls");
        requireOnce(config.isPresent() && clusterFile().isPresent(), "-c");
    }

    private static void requireOnce(boolean isTwice, String option) throws Failure {
        if (isTwice)
            throw new Failure(ExitCode.USAGE, "both --cluster and " + option + " specify the cluster", "use only one");
    }
}
