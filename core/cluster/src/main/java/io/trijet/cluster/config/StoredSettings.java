// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.SortedMap;

/// One immutable version of the dynamic settings in the first shard's log.
public interface StoredSettings {
    /// Publishes each committed version of the settings.
    interface Source {
        StoredSettings settings();

        /// Registers a listener that runs on the first shard's lane whenever the settings may have changed.
        void listen(Runnable listener);
    }

    /// Returns the values that are set for exactly this scope, by key.
    SortedMap<String, String> of(String scope);

    /// Returns the cluster-wide and node-specific values that apply to `node`.
    LiveSettings.Changes changesOf(NodeId node);

    /// Returns the settings as they would be after a change of one scope.
    StoredSettings after(String scope, SortedMap<String, String> set, List<String> removed);
}
