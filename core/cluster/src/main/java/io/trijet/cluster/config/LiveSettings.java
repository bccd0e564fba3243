// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The current settings of a node: those it started with, plus the changes that the cluster makes while it runs.
///
/// Any thread may read them, and must read them again for each use. The first shard's lane updates them.
public final class LiveSettings {
    private static final Logger logger = LoggerFactory.getLogger(LiveSettings.class);

    /// The settings changed at runtime, by key. Node-specific values override cluster-wide ones.
    public record Changes(Map<String, String> cluster, Map<String, String> node) {
        public static final Changes NONE = new Changes(Map.of(), Map.of());

        public Changes {
            cluster = Map.copyOf(cluster);
            node = Map.copyOf(node);
        }
    }

    private final NodeConfig.Settings first;
    private final SettingsReader reader;
    private final List<Consumer<Changes>> listeners = new ArrayList<>();
    private volatile NodeConfig.Settings now;
    private volatile Changes changes = Changes.NONE;
    /// The most recently received changes, even if they could not be applied.
    private Changes reported = Changes.NONE;

    public LiveSettings(NodeConfig.Settings first, SettingsReader reader) {
        this.first = first;
        this.reader = reader;
        now = first;
    }

    /// Returns the settings that the node was started with.
    public NodeConfig.Settings first() {
        return first;
    }

    public NodeConfig.Settings now() {
        return now;
    }

    public Changes changes() {
        return changes;
    }

    public SettingsReader reader() {
        return reader;
    }

    /// Throws `IllegalArgumentException` if the changes conflict with this node's configuration.
    public void check(Changes wanted) {
        var _ = reader.settings(first, wanted.cluster, wanted.node);
    }

    /// Registers a listener for changes, called on the first shard's lane. Call this before the node starts.
    public void listen(Consumer<Changes> listener) {
        listeners.add(listener);
    }

    /// Applies the changes and notifies the listeners. If the changes conflict with this node's configuration file,
    /// logs a warning and keeps the current settings.
    public void change(Changes wanted) {
        if (wanted.equals(reported)) return;
        reported = wanted;
        try {
            now = reader.settings(first, wanted.cluster, wanted.node);
        } catch (IllegalArgumentException e) {
            logger.warn(
                    "the cluster's settings conflict with this node's"
                            + " configuration file and are ignored reason=\"{}\"",
                    e.getMessage());
            return;
        }
        changes = wanted;
        logger.info("settings changed cluster={} node={}", wanted.cluster, wanted.node);
        listeners.forEach(listener -> listener.accept(wanted));
    }
}
