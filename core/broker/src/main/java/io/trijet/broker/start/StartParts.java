// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import java.util.function.Supplier;

/// The parts of a shard that starts are read from and stored with.
public record StartParts(
        ShardLeadership leadership,
        Appender appender,
        PendingAppends pending,
        DiskMonitor disk,
        StateMachine machine,
        Supplier<? extends Catalog> catalog,
        BrokerTopics topics,
        SubscriptionGroups groups,
        ConsumeQueues queues,
        SharedMemberships memberships,
        RequestRouter router,
        FeatureLevel level) {
    boolean isEnabled() {
        return level.current() >= FeatureLevel.STARTS;
    }

    /// Returns whether this node leads the shard, and may log a record that no client waits for.
    boolean mayLog() {
        return isEnabled()
                && leadership.isHere()
                && leadership.isTermSafe()
                && pending.hasRoom(0)
                && disk.noRoom().isEmpty();
    }
}
