// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.BrokerState;
import java.util.List;

/// Everything besides the edits on which a plan depends. `state` is the first shard's.
record EditContext(NodeConfig config, BrokerState state, FeatureLevel level, Purpose purpose) {
    /// Why edits are planned.
    enum Purpose {
        APPLY,
        /// A dry run. Secrets are not compared with the stored ones, so that a preview cannot be used to guess
        /// a secret.
        PREVIEW,
        /// A send or a heartbeat auto-creates a topic or group. The caller has already checked names and
        /// limits.
        AUTO_CREATE
    }

    /// Returns the shards to which edits apply. An operator's edits exclude shards that are still being added.
    List<String> brokers() {
        return isValidated() ? config.added().openAfter(state.nodes(config.clusterId())) : config.shards();
    }

    /// Returns the shards whose config a deletion removes. They include those that are still being added, which get
    /// only the topics and groups that all other shards have.
    BrokerScope deletionScope(BrokerSelection selection) {
        var open = brokers();
        var selected = BrokerScope.ofDeletion(selection, open);
        var names = config.shards().stream().filter(shard -> selected.contains(shard) || !open.contains(shard));
        return new BrokerScope(names.toList(), selected.isAll());
    }

    DeclarationRules declarations() {
        return new DeclarationRules(level, config.mode());
    }

    boolean isValidated() {
        return purpose != Purpose.AUTO_CREATE;
    }
}
