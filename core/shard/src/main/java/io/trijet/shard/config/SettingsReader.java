// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.config;

import java.util.Map;
import java.util.SortedMap;

/// Reads settings that change while a node runs, as they are written. Any thread.
///
/// The keys and their texts are those of the configuration file, which only the node's program knows.
public interface SettingsReader {
    /// Where nothing may change.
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
        public NodeConfig.Settings settings(
                NodeConfig.Settings first, Map<String, String> cluster, Map<String, String> node) {
            return first;
        }
    };

    /// The same values by the names that the keys have here, and in their units: RocketMQ's names are understood,
    /// too. Throws `IllegalArgumentException`, for whoever gave them, if one is wrong or may not change.
    SortedMap<String, String> checked(Map<String, String> given);

    /// Where the node's file says that its archive is; empty if it has none.
    default String archiveLocation() {
        return "";
    }

    /// The name here of a key that may change, which may have been named as RocketMQ does. Throws
    /// `IllegalArgumentException` for any other.
    String key(String name);

    /// The settings `first`, which the node began with, with those that the cluster has, and then those that the
    /// node has by itself. Keys that are not known here change nothing. Throws `IllegalArgumentException` for
    /// values that do not fit together.
    NodeConfig.Settings settings(NodeConfig.Settings first, Map<String, String> cluster, Map<String, String> node);
}
