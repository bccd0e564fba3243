// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DelayedSpace;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;

/// The shard components used to read delayed messages, and to log their delivery or cancellation.
public record TimerLog(
        Log log,
        ConsumeQueues queues,
        MessageFinder finder,
        MessageWriter writer,
        PendingAppends pending,
        ShardLeadership leadership,
        BrokerTopics topics,
        DelayedSpace space) {}
