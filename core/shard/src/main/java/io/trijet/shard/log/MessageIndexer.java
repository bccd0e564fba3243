// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.shard.index.IndexedMessage;
import io.trijet.shard.message.NextQueueOffsets;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;

/// The part of the `Indexer` that reads the messages of a record, in several steps if it is a large batch.
///
/// The indexes always contain all of a record or none of it. The steps only *stage* a batch's entries, which depend on
/// nothing but the record and which no reader, index file or checkpoint sees. The last step adds them by copying whole
/// blocks. So whatever runs between two steps finds the indexes as they were before the record. Owned by the shard's
/// lane.
final class MessageIndexer {
    /// The number of bytes of one record's messages, without their bodies, that a step parses. A record that is no
    /// larger is added without staging. It suffices for thousands of messages, so that an ordinary batch can be
    /// pulled as soon as it is acknowledged.
    private static final Tunable STEP_BYTES = new Tunable("MessageIndexer.STEP_BYTES", 1 << 19, 1);

    private final DerivedIndexes indexes;
    private final NextQueueOffsets nextOffsets;
    private final Appender appender;
    private final IndexedMessage message;
    private final int stepBytes;
    private final MemoryBudget budget;
    /// The account for the copy of the record that the `LogWalker` may keep between two steps.
    private final MemoryAccount pausedRecord;

    /// The size of the staged messages, which are the first of the record at `stagedRecord`.
    private int stagedBytes;

    private long stagedRecord;

    /// The size of the messages that were scanned in the record at which the scan has paused.
    private int scannedBytes;

    MessageIndexer(ShardContext context, DerivedIndexes indexes, NextQueueOffsets nextOffsets, Appender appender) {
        this.indexes = indexes;
        this.nextOffsets = nextOffsets;
        this.appender = appender;
        message = new IndexedMessage(context.tuning());
        stepBytes = context.tuned(STEP_BYTES);
        budget = context.memory();
        pausedRecord = budget.open(MemoryHolder.INDEXES);
        context.lane().whenClosed(() -> pausedRecord.set(0));
    }

    /// Stages the next messages of a large record. Returns true if `add` must follow now, and false if this method
    /// must be called again for the same record.
    boolean stage(RecordReader record) {
        if (record.payloadBytes() <= stepBytes) return true;
        assert stagedBytes == 0 || stagedRecord == record.position()
                : "record " + record.position() + " follows a part of record " + stagedRecord;
        stagedRecord = record.position();
        message.resume(record, stagedBytes);
        for (int parsed = 0; message.next(); parsed += message.parsedBytes()) {
            if (parsed >= stepBytes && tryPause(record)) return false;
            if (!indexes.stage(message)) {
                clearStaged();
                return true;
            }
            appender.sawTimestamp(message.storeMillis());
            stagedBytes += message.size();
        }
        return true;
    }

    /// Adds all messages of the record to the indexes that lack them.
    void add(RecordReader record) throws IOException {
        if (stagedBytes > 0) {
            indexes.addStaged(record.position());
            clearStaged();
            return;
        }
        var feeders = indexes.feedersOf(record.position());
        for (message.begin(record); message.next(); ) {
            appender.sawTimestamp(message.storeMillis());
            for (int i = 0; i < feeders.size(); i++) feeders.get(i).add(message);
        }
    }

    /// Discards the staged messages, so that indexing can continue at any record.
    void clearStaged() {
        indexes.clearStaged();
        stagedBytes = 0;
        pausedRecord.set(0);
    }

    /// Charges the record until a later step continues it. Returns false if the node has no memory for that.
    private boolean tryPause(RecordReader record) {
        if (IndexMemory.isOverdrawn(budget)) return false;
        pausedRecord.set(record.payloadBytes());
        return true;
    }

    /// Notes the queue offsets and store times of the next messages of an uncommitted record. Returns false if this
    /// method must be called again for the same record.
    boolean scan(RecordReader record) {
        message.resume(record, scannedBytes);
        for (int parsed = 0; message.next(); parsed += message.parsedBytes()) {
            if (parsed >= stepBytes && tryPause(record)) return false;
            nextOffsets.saw(message.queue(), message.queueOffset());
            appender.sawTimestamp(message.storeMillis());
            scannedBytes += message.size();
        }
        if (scannedBytes > stepBytes) pausedRecord.set(0);
        scannedBytes = 0;
        return true;
    }

    /// Makes the next `scan` begin at its record's first message.
    void restartScan() {
        scannedBytes = 0;
    }
}
