// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.account.ShardAccounts;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.log.Housekeeping;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.log.TopicMessageSizes;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.kept.KeptExchange;
import java.util.function.BooleanSupplier;

/// A shard's log, the indexes built from it, and the components that look up messages in them.
///
/// `arrivals` reports new messages in the indexes, and `housekeeping` monitors the disk and deletes old parts of the
/// log. `kept` serves the data that is kept outside the log.
record ShardStorage(
        Log log,
        ConsumeQueues queues,
        KeyIndex keys,
        PendingTransactions transactions,
        Timers timers,
        MessageFinder finder,
        StoreTimes times,
        TopicMessageSizes sizes,
        MessageArrivals arrivals,
        Housekeeping housekeeping,
        KeptExchange kept,
        BooleanSupplier isIndexOverrun) {
    DiskMonitor disk() {
        return housekeeping.disk();
    }

    /// Returns the consumer groups' counts of outstanding and dropped messages, computed from `state` and the
    /// current indexes.
    ShardAccounts accounts(BrokerState state, OwedTopics owed) {
        return new ShardAccounts(
                state, queues.ranges(), timers.tally().snapshot(), transactions.undecidedByTopic(), owed);
    }
}
