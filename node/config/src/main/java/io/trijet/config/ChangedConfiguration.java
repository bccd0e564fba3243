// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.LiveSettings.Changes;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.SettingsReader;
import java.util.Map;
import java.util.SortedMap;

/// A node's startup configuration, with the overrides that the cluster applies at runtime (`trijet config set`).
///
/// Values are parsed as in the file, and rejected with the same messages.
public record ChangedConfiguration(Configuration started) implements SettingsReader {
    /// Returns the startup configuration with the given overrides applied.
    public Configuration with(Changes changes) {
        return started.with(changes.cluster(), changes.node());
    }

    @Override
    public SortedMap<String, String> checked(Map<String, String> given) {
        try {
            return LiveKeys.values(given);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public String archiveLocation() {
        return started.get(ArchiveKeys.ARCHIVE)
                .map(place -> place.toString().replaceAll("/+$", ""))
                .orElse("");
    }

    @Override
    public String key(String name) {
        return LiveKeys.key(name);
    }

    @Override
    public int level(String key) {
        return LiveKeys.level(key);
    }

    @Override
    public NodeConfig.Settings settings(
            NodeConfig.Settings first, Map<String, String> cluster, Map<String, String> node) {
        return ConfiguredSettings.withChanged(first, started.with(cluster, node));
    }
}
