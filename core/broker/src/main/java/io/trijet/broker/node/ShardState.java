// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.BrokerTopics;
import java.util.function.Supplier;

/// A shard's replicated broker state, and how it is changed.
///
/// `machine` has the state of this shard's own log. `catalog` has the topics, subscription groups and users of
/// the cluster, which are in the first shard's log; `topics` are those that this shard has queues of.
record ShardState(
        StateMachine machine, StateProposals changes, Supplier<? extends Catalog> catalog, BrokerTopics topics) {}
