// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// A node's current configuration: the response of `GET /v1/config`.
public record NodeSettings(String node, List<Setting> settings) {
    /// The source of a value that nobody set.
    public static final String DEFAULT = "default";
    /// Sources of what was changed while the cluster ran: for all nodes, and for this one.
    public static final String CLUSTER = "cluster";

    public static final String NODE = "node";

    public NodeSettings {
        settings = List.copyOf(settings);
    }

    /// `whileRunning`: it can be changed without a restart.
    public record Setting(String key, String value, String source, boolean whileRunning) {}
}
