// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.replication.FeatureLevel;
import java.util.Map;
import java.util.SortedMap;

/// Parses the text of settings that can change while a node runs. Thread-safe.
///
/// The keys and value formats are those of the configuration file, which only the program that runs the node knows.
public interface SettingsReader {
    /// A reader that rejects all changes.
    SettingsReader NONE = new SettingsReader() {
        @Override
        public SortedMap<String, String> checked(Map<String, String> given) {
            throw new IllegalArgumentException("this node cannot change settings while it runs");
        }

        @Override
        public String key(String name) {
            return name;
        }

        @Override
        public int level(String key) {
            return FeatureLevel.SETTINGS;
        }

        @Override
        public NodeConfig.Settings settings(
                NodeConfig.Settings first, Map<String, String> cluster, Map<String, String> node) {
            return first;
        }
    };

    /// Validates the values and converts them to Trijet's key names and units; RocketMQ's names are also accepted.
    /// Throws `IllegalArgumentException`, with a message for the user, if a value is invalid or cannot be changed.
    SortedMap<String, String> checked(Map<String, String> given);

    /// Returns the archive location in the node's configuration file, or an empty string if there is none.
    default String archiveLocation() {
        return "";
    }

    /// Returns Trijet's name for a dynamic setting, given its Trijet or RocketMQ name. Throws
    /// `IllegalArgumentException` for any other name.
    String key(String name);

    /// Returns the feature level from which all nodes know a key that `checked` has returned.
    int level(String key);

    /// Applies the cluster-wide and then the node-specific overrides to the startup settings, `first`, and returns
    /// the result. Ignores unknown keys. Throws `IllegalArgumentException` if values conflict.
    NodeConfig.Settings settings(NodeConfig.Settings first, Map<String, String> cluster, Map<String, String> node);
}
