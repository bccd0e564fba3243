// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.ClusterAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Cluster addresses for commands, resolved as the tools resolve them (`Connections`), without reading secrets.
public final class ConfiguredCluster {
    private ConfiguredCluster() {}

    /// Reads the cluster's addresses from the given configuration file, or else from the default file if it is
    /// readable.
    public static Optional<ClusterAddresses> find(Optional<Path> named) throws ConfigException {
        var file = named.or(
                () -> Optional.of(Path.of(ClusterAddresses.DEFAULT_FILE)).filter(Files::isReadable));
        if (file.isEmpty()) return Optional.empty();
        try {
            return Optional.of(ClusterAddresses.of(ConfigFile.read(file.get()), System.getenv()));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file.get() + " does not give a cluster address: " + e.getMessage(), e);
        }
    }
}
