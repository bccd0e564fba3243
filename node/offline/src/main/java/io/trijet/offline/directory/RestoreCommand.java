// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.directory;

import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.Keys;
import io.trijet.config.ServerConfig;
import io.trijet.offline.backup.StoredBackup;
import io.trijet.runtime.Exit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet restore`: formats the data directory of a new node with the contents of a backup.
///
/// The new cluster's id is derived from its members and the backup. Nodes that were formatted without the backup, or
/// with another one, cannot take part, so an empty log can never outvote the restored one.
@Command(
        name = "restore",
        header = "Prepare the data directory of a new node from a backup",
        mixinStandardHelpOptions = true,
        description = {
            "Creates a node of a new cluster from a backup."
                    + " Use it instead of 'trijet format', with an empty data directory.",
            "Run it on each machine, with the same members and the"
                    + " same backup or a copy of it, then start all nodes."
        })
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "A directory created by 'trijet backup'.")
    private Path directory = Path.of("");

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "Configuration of a node; repeat it for several nodes on this machine.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Sets one key for all these nodes.")
    private Map<String, String> flags = new LinkedHashMap<>();

    @Override
    public Integer call() throws ConfigException, IOException {
        try (var backup = StoredBackup.open(directory)) {
            var configs = new ArrayList<ServerConfig>();
            for (var file : files) configs.add(config(file, backup));
            System.out.println("restoring the " + backup.describe());
            NewDirectories.format(configs, (config, disk) -> backup.into(config.node(), disk));
            System.err.println("consumers will be rewound if their offsets may count lost messages, short jobs"
                    + " possibly in every run. Once all have run, set validate-offsets-for = 0s to end that early");
            return Exit.DONE;
        }
    }

    private ServerConfig config(Path file, StoredBackup backup) throws ConfigException {
        var values = Configuration.load(file, System.getenv(), flags);
        if (!values.get(Keys.CLUSTER_ID).isEmpty())
            throw new ConfigException("a restored cluster gets a new id: remove " + Keys.CLUSTER_ID.name() + " ("
                    + values.source(Keys.CLUSTER_ID) + ")");
        var config = ServerConfig.of(values, ClusterIds.derived(values, backup.fingerprint()));
        var running = ClusterIds.running(config, System.getenv());
        if (running.isPresent() && !running.get().equals(config.node().clusterId()))
            throw new ConfigException("nodes of cluster id " + running.get()
                    + " are running at these addresses. To replace a lost disk in that cluster,"
                    + " use 'trijet format'. To revert to the backup,"
                    + " which lacks everything newer, stop all nodes and keep their data directories");
        return config;
    }
}
