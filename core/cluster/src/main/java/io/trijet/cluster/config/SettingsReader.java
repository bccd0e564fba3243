// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.Map;
import java.util.SortedMap;

/// Parses the text of settings that can change while a node runs. Thread-safe.
///
/// The keys and value formats are those of the configuration file, which only the program that runs the node knows.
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

    /// The same values under Trijet's key names and in their units; RocketMQ's names are also accepted. Throws
    /// `IllegalArgumentException`, with a message for the user, if a value is invalid or cannot be changed.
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
