// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// A node's current configuration: the response of `GET /v1/config`.
public record NodeSettings(String node, List<Setting> settings) {
    /// The source of a value that was not set explicitly.
    public static final String DEFAULT = "default";
    /// The sources of values that were changed at runtime: `CLUSTER` for all nodes, and `NODE` for this node only.
    public static final String CLUSTER = "cluster";

    public static final String NODE = "node";

    public NodeSettings {
        settings = List.copyOf(settings);
    }

    /// A key with its value and source. `whileRunning` is true if it can be changed without a restart.
    public record Setting(String key, String value, String source, boolean whileRunning) {}
}
