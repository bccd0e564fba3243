// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.log.Housekeeping;
import io.trijet.shard.log.MessageSizes;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.kept.KeptExchange;

/// A shard's log, the indexes that are built from it, and what finds messages with them.
///
/// `arrivals` tells of new messages in the indexes, `housekeeping` watches the disk and deletes old log. `kept`
/// gives away what is kept besides the log.
record ShardStorage(
        Log log,
        ConsumeQueues queues,
        KeyIndex keys,
        PendingTransactions transactions,
        Timers timers,
        MessageFinder finder,
        StoreTimes times,
        MessageSizes sizes,
        MessageArrivals arrivals,
        Housekeeping housekeeping,
        KeptExchange kept) {}
