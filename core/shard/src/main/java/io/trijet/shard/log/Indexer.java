// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.shard.message.NextQueueOffsets;
import io.trijet.shard.state.StateChangeCodec;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.Log;
import io.trijet.storage.StartupProgress;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the log up to the safe end: adds messages to the derived indexes and, on a follower, applies state changes.
/// When leadership begins it also reads the tail above the safe end, to obtain the state and the next queue offsets as
/// of the end of the log.
///
/// Owned by the shard's lane. Records are usually indexed in the pass that committed them; a longer scan yields between
/// small steps. Each derived structure tracks its own position, so a scan may begin below it without giving it a record
/// twice. Indexing pauses while it loads a cold part of the log, or the index entries that the next record needs.
/// A large batch takes several steps, see `MessageIndexer`, and so does the writing of index files that it makes due.
public final class Indexer {
    /// The number of bytes indexed immediately, without yielding, when the safe end (high watermark) advances.
    private static final Tunable FIRST_STEP_BYTES = new Tunable("Indexer.FIRST_STEP_BYTES", 1 << 18, 64);

    /// The unindexed log at which a leader rejects sends. Its node has offered to give up the leadership long before.
    public static final Tunable MAX_BACKLOG_BYTES = new Tunable("Indexer.MAX_BACKLOG_BYTES", 256 << 20, 32 << 10);

    private static final Tunable STEP_BYTES = new Tunable("Indexer.STEP_BYTES", 1 << 16, 64);
    private static final Tunable READ_AHEAD_BYTES = new Tunable("Indexer.READ_AHEAD_BYTES", 4 << 20, 0);
    /// The sentinel for `stateEnd` which means that the indexer applies no state changes. It is used on the leader,
    /// which applies each change when it appends it.
    private static final long ALL = Long.MAX_VALUE;

    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// The components that the indexer feeds.
    public record Targets(
            DerivedIndexes indexes,
            StateMachine machine,
            NextQueueOffsets nextOffsets,
            Appender appender,
            LongConsumer logStart) {}

    private final ShardContext context;
    private final Log log;
    private final LogWalker walker;
    private final Targets targets;
    private final int firstStepBytes;
    private final int stepBytes;
    private final int maxBacklogBytes;
    /// True if a corrupt record can be repaired from another member, so that indexing waits instead of failing.
    private final boolean isRepairable;
    private final MessageIndexer messages;
    private final LogWalker.Visitor indexIfPrepared = this::indexIfPrepared;
    private final Job indexing;
    private long walked;
    private long stateEnd;
    private long safeEnd;
    private long scanned;
    private long scanTo;
    private @Nullable Runnable whenScanned;
    /// The progress of the replay after `restart`; null until it begins.
    private @Nullable StartupProgress replay;

    /// True until the step that the indexer runs without yielding has begun.
    private boolean isFirstStep;

    /// True while the indexes load the entries that the next record needs.
    private boolean isPreparing;

    /// True while the next record is corrupt.
    private boolean isBlocked;

    private boolean hasCaughtUp;
    private boolean hasDeletedInStep;
    private Runnable whenWalked = () -> {};

    public Indexer(ShardContext context, Log log, Targets targets) {
        stepBytes = context.tuned(STEP_BYTES);
        firstStepBytes = context.tuned(FIRST_STEP_BYTES);
        maxBacklogBytes = context.tuned(MAX_BACKLOG_BYTES);
        this.context = context;
        this.log = log;
        this.isRepairable = context.config().mode() != ReplicationMode.SINGLE;
        this.walker = new LogWalker(log);
        this.targets = targets;
        messages = new MessageIndexer(context, targets.indexes, targets.nextOffsets, targets.appender);
        indexing = Job.in(context.lane(), "indexing the log of " + context.name(), ReadPriority.CLIENT, this::step)
                .readingAhead(() -> Math.clamp(log.writtenEnd() - walked, 0, context.tuned(READ_AHEAD_BYTES)));
    }

    /// Returns the position below which all records are in every index and in the state.
    public long position() {
        return walked;
    }

    /// Returns the size of the committed log that remains to be indexed.
    public long backlogBytes() {
        return Math.max(0, safeEnd - walked);
    }

    /// Returns true while sends must be rejected, because they have outrun indexing. Consumers get only indexed
    /// messages, and a backlog that has left the page cache is indexed even more slowly.
    public boolean isOverrun() {
        return backlogBytes() > maxBacklogBytes;
    }

    /// Returns whether all committed records are indexed and, on a new leader, the uncommitted ones have been
    /// scanned.
    boolean isCaughtUp() {
        return walked >= safeEnd && whenScanned == null;
    }

    /// Returns whether indexing has reached the safe end (high watermark) at least once, after which reads are up
    /// to date.
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /// Resets `hasCaughtUp` until indexing reaches the safe end (high watermark) again. Called once replication has
    /// started.
    public void mustCatchUp() {
        hasCaughtUp = false;
        indexNow();
    }

    /// Resets the indexer after the state was loaded or rolled back. The state reflects the log up to
    /// `statePosition`. Indexing resumes when the high watermark is next reported to `safe`.
    public void restart(long statePosition) {
        forgetTail();
        messages.clearStaged();
        walker.forgetRecord();
        stateEnd = statePosition;
        walked = Math.min(statePosition, targets.indexes.position());
        walked = Math.max(walked, log.startPosition());
        isBlocked = false;
        safeEnd = walked;
        replay = null;
        hasCaughtUp = false;
    }

    /// Sets the listener that is called after each step that indexed records, and when indexing catches up.
    public void whenWalked(Runnable listener) {
        whenWalked = listener;
    }

    /// Advances the safe end (high watermark), and indexes the newly committed records.
    public void safe(long newSafeEnd) {
        safeEnd = newSafeEnd;
        indexNow();
    }

    /// Scans the records between the safe end (high watermark) and the log end, then runs `whenRead`. Called when
    /// this node becomes the leader.
    public void readTail(Runnable whenRead) {
        whenScanned = whenRead;
        scanned = -1;
        messages.restartScan();
        scanTo = log.end();
        indexNow();
    }

    /// Cancels any tail scan and discards the next queue offsets. Called when leadership ends.
    public void forgetTail() {
        whenScanned = null;
        targets.nextOffsets.clear();
    }

    /// Runs a step in this task, unless one is due anyway.
    private void indexNow() {
        if (indexing.isWaiting() || isSuspended()) return;
        isFirstStep = !indexing.isActive();
        indexing.run();
    }

    private boolean isSuspended() {
        return isPreparing || isBlocked;
    }

    private Job.Next step() throws IOException, ColdReadException {
        int bytes = isFirstStep ? firstStepBytes : stepBytes;
        isFirstStep = false;
        try {
            if (!isSuspended()) advance(bytes);
        } catch (CorruptRecordException e) {
            stopAt(e);
        }
        return isSuspended() || isFinished() ? Job.Next.DONE : Job.Next.MORE;
    }

    private boolean isFinished() {
        return isCaughtUp() && !targets.indexes.isOverdue();
    }

    /// Suspends indexing at a corrupt record until it is repaired. Without another replica, stops the node: the
    /// corruption is noted on disk, and the next startup prints how to fix it.
    private void stopAt(CorruptRecordException damage) {
        isBlocked = true;
        log.suspect(damage.position());
        if (isRepairable) return;
        context.lane().post(() -> {
            throw new UncheckedIOException("indexing stops", damage);
        });
    }

    /// Retries indexing at a corrupt record, which may have been repaired. Called periodically.
    public void tryAgain() {
        if (!isBlocked) return;
        isBlocked = false;
        indexing.run();
    }

    private void prepared() {
        isPreparing = false;
        indexing.run();
    }

    private void advance(int bytes) throws IOException, ColdReadException {
        if (targets.indexes.isOverdue()) {
            targets.indexes.writeOverdue();
            // The step that follows may be the one that reports having caught up.
            indexing.wake();
            return;
        }
        hasDeletedInStep = false;
        boolean isWalk = walked < safeEnd;
        if (isWalk) indexSome(bytes);
        else if (whenScanned != null) scanSome(bytes);
        boolean catchesUp = !hasCaughtUp && walked >= safeEnd;
        hasCaughtUp |= catchesUp;
        // Also notify on catching up, because there may never be anything else to scan.
        if (isWalk || catchesUp) whenWalked.run();
    }

    private void indexSome(int bytes) throws IOException, ColdReadException {
        long from = walked;
        walked = walker.walk(from, safeEnd, bytes, indexIfPrepared);
        targets.indexes.fedTo(walked);
        if (!hasCaughtUp) reportReplay(from);
    }

    private void reportReplay(long from) {
        if (replay == null)
            replay = new StartupProgress(
                    context.clock(), "indexing the log of " + context.name(), log.end() - from, "bytes");
        replay.advance(walked - from);
    }

    /// Scans the next part of the uncommitted records after this node has become the leader. The last of them,
    /// which opens the new term, may still be in the write buffer; a later step then finishes the scan.
    private void scanSome(int bytes) throws IOException, ColdReadException {
        if (scanned < 0) scanned = walked;
        scanned = walker.walk(scanned, Math.min(scanTo, log.writtenEnd()), bytes, this::scan);
        if (scanned < scanTo) return;
        stateEnd = ALL;
        var done = whenScanned;
        whenScanned = null;
        if (done != null) done.run();
    }

    /// Returns false if the record must wait for the next step. A step takes only one topic deletion: its record is
    /// tiny, but applying it scans all consumer groups.
    private boolean admitToStep(RecordReader record) {
        if (record.kind() != RecordKind.STATE) return true;
        if (StateChangeCodec.deletedTopics(record.payload()).isEmpty()) return true;
        if (hasDeletedInStep) return false;
        hasDeletedInStep = true;
        return true;
    }

    /// Indexes a record, unless the step is full, it is a batch that needs more steps, or it moves the starts of queues
    /// whose entries must be read first.
    private boolean indexIfPrepared(RecordReader record) throws IOException {
        if (!admitToStep(record)) return false;
        if (record.kind() == RecordKind.MESSAGES && !messages.stage(record)) return false;
        boolean isPrepared = switch (record.kind()) {
            case LOG_START -> targets.indexes.prepareLogStart(record.position(), this::prepared);
            case TOPIC_START ->
                targets.indexes.prepareTopicStarts(
                        LoggedStarts.decode(record.payload()), record.position(), this::prepared);
            case STATE -> prepareTopicDeletions(record);
            case MESSAGES, TERM_OPENING, PADDING, VOTERS, CONFIGURATION -> true;
        };
        if (isPrepared) index(record);
        else isPreparing = true;
        return isPrepared;
    }

    /// Prepares a state change. Deleting a topic moves its start to the record.
    private boolean prepareTopicDeletions(RecordReader record) throws IOException {
        var topics = StateChangeCodec.deletedTopics(record.payload());
        if (topics.isEmpty()) return true;
        var starts = new TreeMap<String, Long>();
        for (var topic : topics) starts.put(topic, record.position());
        return targets.indexes.prepareTopicStarts(starts, record.position(), this::prepared);
    }

    private void index(RecordReader record) throws IOException {
        switch (record.kind()) {
            case MESSAGES -> messages.add(record);
            case STATE -> {
                apply(record);
                targets.machine.passedRecord(record.end(), record.payload());
                for (var topic : StateChangeCodec.deletedTopics(record.payload()))
                    targets.indexes.topicDeleted(topic, record.position());
            }
            case LOG_START -> {
                long start = record.payload().get(LONG, 0);
                targets.logStart.accept(start);
                targets.indexes.logBegins(start, record.position());
            }
            case TOPIC_START -> {
                for (var start : LoggedStarts.decode(record.payload()).entrySet())
                    targets.indexes.topicBegins(start.getKey(), start.getValue(), record.position());
            }
            case TERM_OPENING, PADDING, VOTERS, CONFIGURATION -> {}
        }
    }

    private void apply(RecordReader record) {
        if (record.position() < stateEnd) return;
        targets.machine.applyRecord(record.end(), record.payload());
        stateEnd = record.end();
    }

    private boolean scan(RecordReader record) {
        if (!admitToStep(record)) return false;
        if (record.kind() == RecordKind.STATE) apply(record);
        return record.kind() != RecordKind.MESSAGES || messages.scan(record);
    }
}
