// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.group.InferredStarts;
import io.trijet.broker.start.GroupStarts;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;

/// Parts of the shard that popped messages are read from, and those that deliveries change.
public record PopParts(
        Log log,
        ConsumeQueues queues,
        MessageArrivals arrivals,
        MessageWriter writer,
        Appender appender,
        PendingAppends pending,
        Timers timers,
        ShardLeadership leadership,
        StateMachine machine,
        BrokerTopics topics,
        TrafficCounters traffic,
        AccessControl access,
        FeatureLevel level,
        RequestRouter router,
        SummedGauges gauges,
        SharedMemberships memberships,
        GroupStarts starts,
        InferredStarts inferred) {}
