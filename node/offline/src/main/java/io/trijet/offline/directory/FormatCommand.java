// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.directory;

import io.trijet.broker.backup.Rebuild;
import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.Keys;
import io.trijet.config.ServerConfig;
import io.trijet.protocol.access.SecretPlaceholders;
import io.trijet.runtime.ClusterSecret;
import io.trijet.runtime.Exit;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `trijet format`: formats data directories for new nodes.
///
/// Given the configuration of every member it forms a cluster: each directory learns the directory ids of all
/// initial members. If only one of several members is formatted, the nodes form the cluster themselves
/// (`ClusterForming`).
@Command(
        name = "format",
        header = "Prepare the data directory of a new node",
        description = "Formats the data directory of a new node. For a cluster on several machines,"
                + " run it on each with the same members, then start all nodes;"
                + " they form the cluster. Use the same procedure to replace a lost disk.",
        mixinStandardHelpOptions = true)
public final class FormatCommand implements Callable<Integer> {
    private static final int CLUSTER_ID_BYTES = 8;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration of a node; repeat it for several nodes on this machine.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--data", paramLabel = "DIR", description = "Same as -D data=DIR.")
    private @Nullable String data;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "Same as -D cluster-id=ID; determined automatically if omitted.")
    private @Nullable String clusterId;

    @Option(names = "--node", paramLabel = "NAME", description = "Same as -D node=NAME.")
    private @Nullable String node;

    @Option(names = "--mode", paramLabel = "MODE", description = "Same as -D mode=MODE: single, async, sync or raft.")
    private @Nullable String mode;

    @Option(names = "--segment-size", paramLabel = "SIZE", description = "Same as -D segment-size=SIZE.")
    private @Nullable String segmentSize;

    @Option(
            names = "--rebuilt",
            description = "The new cluster replaces a lost one, whose offsets consumers may still hold: validate them."
                    + " Use it on every node, and not to replace a disk.")
    private boolean isRebuilt;

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Sets one key for all these nodes.")
    private Map<String, String> flags = new LinkedHashMap<>();

    @Override
    public Integer call() throws ConfigException, IOException {
        NewDirectories.format(configs(), (config, disk) -> isRebuilt ? new Rebuild(config.node(), disk) : () -> {});
        return Exit.DONE;
    }

    private List<ServerConfig> configs() throws ConfigException {
        set(Keys.DATA.name(), data);
        set(Keys.CLUSTER_ID.name(), clusterId);
        set(Keys.NODE.name(), node);
        set(Keys.MODE.name(), mode);
        set(Keys.SEGMENT_SIZE.name(), segmentSize);
        var drawn = new byte[CLUSTER_ID_BYTES];
        new SecureRandom().nextBytes(drawn);
        var id = HexFormat.of().formatHex(drawn);
        var configs = new ArrayList<ServerConfig>();
        if (files.isEmpty()) configs.add(config(null, id));
        for (var file : files) configs.add(config(file, id));
        return configs;
    }

    private ServerConfig config(@Nullable Path file, String drawn) throws ConfigException {
        var values = Configuration.load(file, System.getenv(), flags);
        var config = ServerConfig.of(values, ClusterIds.derived(values));
        if (config.memberAddresses()
                .secret()
                .filter(ClusterSecret::isPlaceholder)
                .isPresent())
            throw new ConfigException(Keys.SECRET_FILE.name() + " " + SecretPlaceholders.NOT_A_SECRET);
        int members = config.memberAddresses().members().size();
        if (members < 2) return ServerConfig.of(values, drawn);
        boolean isChosen = !values.get(Keys.CLUSTER_ID).isEmpty() || files.size() >= members;
        if (isChosen) return config;
        var running = ClusterIds.running(config, System.getenv());
        return running.isEmpty() ? config : ServerConfig.of(values, running.get());
    }

    private void set(String key, @Nullable String value) {
        if (value != null) flags.put(key, value);
    }
}
