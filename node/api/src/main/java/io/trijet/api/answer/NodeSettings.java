// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// A node's current configuration: the response of `GET /v1/config`.
public record NodeSettings(String node, List<Setting> settings) {
    /// The `source` reported for a setting that has its default value.
    public static final String DEFAULT = "default";
    /// The `source` reported for a setting that was changed at runtime for the whole cluster. A change for only
    /// this node is reported as `NODE`.
    public static final String CLUSTER = "cluster";

    public static final String NODE = "node";

    public NodeSettings {
        settings = List.copyOf(settings);
    }

    /// A key with its value and source. `whileRunning` is true if it can be changed without a restart.
    public record Setting(String key, String value, String source, boolean whileRunning) {}
}
