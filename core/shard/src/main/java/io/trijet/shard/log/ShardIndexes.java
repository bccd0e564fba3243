// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.TransactionLimits;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.index.QueueFeeder;
import io.trijet.shard.index.QueueListener;
import io.trijet.shard.index.WaitingMessages;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.TimerIndex;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The derived indexes of a shard, individually for lookups and combined. The only place that lists them.
public record ShardIndexes(
        ConsumeQueues queues,
        KeyIndex keys,
        PendingTransactions transactions,
        TimerIndex timers,
        WaitingMessages waiting,
        DerivedIndexes all) {
    /// Opens the indexes on disk. `arrivals` is notified of messages that can be served; `failed` is called once if
    /// the disk fails, and the node must then stop.
    public static ShardIndexes open(
            StorageContext context,
            IndexConfig config,
            IndexMemory memory,
            Supplier<PendingTransactions.Settings> transactionSettings,
            QueueListener arrivals,
            Consumer<IOException> failed)
            throws IOException {
        var queues = ConsumeQueues.open(context, config, memory, failed);
        var keys = KeyIndex.open(context, config, memory, failed);
        var transactions =
                PendingTransactions.open(context, transactionSettings, () -> firstHalfMessage(queues), failed);
        var timers = WaitingMessages.open(context, config, memory, queues, failed);
        var waiting = new WaitingMessages(timers);
        // The consume queues are truncated before the indexes that query them.
        var all = List.of(
                new DerivedIndexes.Part(queues, new QueueFeeder(queues, arrivals)),
                new DerivedIndexes.Part(keys, new MessageKeys(keys)),
                new DerivedIndexes.Part(transactions, transactions),
                new DerivedIndexes.Part(timers, waiting));
        return new ShardIndexes(queues, keys, transactions, timers, waiting, new DerivedIndexes(all));
    }

    /// Opens the indexes for an offline command that modifies the files of a stopped node.
    public static DerivedIndexes openOffline(StorageContext context, Consumer<IOException> failed) throws IOException {
        var transactions = new PendingTransactions.Settings(TransactionLimits.defaults(), 0, Long.MAX_VALUE, 0);
        return open(context, IndexConfig.DEFAULT, IndexMemory.standalone(), () -> transactions, (_, _, _) -> {}, failed)
                .all();
    }

    /// Returns the position of the oldest half message or operator decision, from which a missing transaction index
    /// is rebuilt. Even a node whose previous version had no such index can have half messages, replicated from a
    /// leader that was upgraded first.
    private static long firstHalfMessage(ConsumeQueues queues) throws IOException {
        var first = queues.get(HalfMessages.QUEUE, queues.minOffset(HalfMessages.QUEUE));
        var verdict = queues.get(HalfMessages.VERDICTS, queues.firstInLog(HalfMessages.VERDICTS));
        return Stream.concat(first.stream(), verdict.stream())
                .mapToLong(QueueEntry::record)
                .min()
                .orElse(queues.position());
    }
}
