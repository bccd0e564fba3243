// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.broker.group.ClientOutbox;
import io.trijet.broker.group.ProducerRoster;
import io.trijet.cluster.activity.NodeEvents;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import java.util.List;

/// The transaction features of one shard.
public final class Transactions {
    private Transactions() {}

    /// The shard components used to read half messages and to write commits and rollbacks.
    public record Parts(
            Log log,
            MessageFinder finder,
            PendingTransactions pending,
            MessageWriter writer,
            ShardLeadership leadership,
            BrokerTopics topics,
            TrafficCounters traffic,
            ConsumeQueues queues,
            StateMachine state,
            FeatureLevel level,
            NodeEvents events) {}

    public static List<Feature> of(
            ShardContext context, Parts parts, ProducerRoster producers, ClientOutbox outbox, SummedGauges gauges) {
        var decisions = new TransactionLog(context, parts);
        var ends = new EndTransactionHandler(context, parts, decisions);
        return List.of(
                ends,
                new TransactionAdministration(
                        context, parts, new TransactionLists(context, parts, decisions), decisions, ends),
                new PendingTopics(context, parts.pending, decisions),
                new TransactionChecker(context, parts.pending, producers, outbox, gauges, decisions, ends));
    }
}
