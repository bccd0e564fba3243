// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeList;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.StateChange.NodesListed;

/// The cluster-wide facts in the first shard's log: the feature level and the nodes.
record ClusterSettings(int level, NodesListed nodes) {
    static final ClusterSettings FIRST =
            new ClusterSettings(FeatureLevel.FIRST, new NodesListed("", NodeList.AS_FORMED));

    ClusterSettings atLevel(int raised) {
        return new ClusterSettings(Math.max(level, raised), nodes);
    }

    ClusterSettings with(NodesListed changed) {
        return new ClusterSettings(level, changed);
    }
}
