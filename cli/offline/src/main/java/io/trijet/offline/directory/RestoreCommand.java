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

/// `trijet restore`: formats the data directory of a new node with what a backup holds.
///
/// The new cluster's id comes from its members and from the backup: nodes that were formatted without it, or with
/// another one, never take part, so nobody can outvote the restored log with an empty one.
@Command(
        name = "restore",
        header = "Prepare the data directory of a new node from a backup",
        mixinStandardHelpOptions = true,
        description = {
            "Makes a node of a new cluster from a backup: instead of 'trijet format', with an empty data directory.",
            "Run it on each machine, with the same members and the same backup or a copy of it, and start them all."
        })
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "A directory that 'trijet backup' made.")
    private Path directory = Path.of("");

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "Configuration of a node; repeat it for several nodes on this machine.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Sets one key for all of them.")
    private Map<String, String> flags = new LinkedHashMap<>();

    @Override
    public Integer call() throws ConfigException, IOException {
        try (var backup = StoredBackup.open(directory)) {
            var configs = new ArrayList<ServerConfig>();
            for (var file : files) configs.add(config(file, backup));
            System.out.println("restoring the " + backup.describe());
            NewDirectories.format(configs, (config, disk) -> backup.into(config.node(), disk));
            return Exit.DONE;
        }
    }

    private ServerConfig config(Path file, StoredBackup backup) throws ConfigException {
        var values = Configuration.load(file, System.getenv(), flags);
        if (!values.get(Keys.CLUSTER_ID).isEmpty())
            throw new ConfigException("a restored cluster gets an id of its own: leave out " + Keys.CLUSTER_ID.name()
                    + " (" + values.source(Keys.CLUSTER_ID) + ")");
        var config = ServerConfig.of(values, ClusterIds.derived(values, backup.fingerprint()));
        var running = ClusterIds.running(config, System.getenv());
        if (running.isPresent() && !running.get().equals(config.node().clusterId()))
            throw new ConfigException("nodes of cluster id " + running.get()
                    + " run at these addresses: to replace a lost disk there use 'trijet format'; to go back to the"
                    + " backup, which lacks all that is newer, stop them all, and keep their data directories");
        return config;
    }
}
