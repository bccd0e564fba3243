// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The consume queues of one shard: an index from (topic, queue, queue offset) to a position in the log.
///
/// The owner, the shard's lane, adds messages in log order and only below the safe end. After a restart the
/// index is complete up to `position`; messages above are added again from the log, which gives the same
/// index.
///
/// Adding a message is a lookup and three stores. Once enough entries have accumulated, those of all queues are
/// written, in steps, as one file (a run), together with the end of every queue: one write and one fsync, regardless of
/// the number of queues. Runs are merged as they accumulate.
///
/// Queues of deleted topics are dropped, see `DeletedQueues`.
public final class ConsumeQueues extends RepairableIndex {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumeQueues.class);
    static final String DIRECTORY = "queues";
    static final int MAGIC = 0x54524A51;

    private final EntryCache cache = new EntryCache(() -> memory.allowanceBytes() / 8, tuning);
    private final RowBlocks blocks = new RowBlocks(EntryBuffer.WORDS, tuning);
    private final RowBlocks stagedBlocks = new RowBlocks(EntryBuffer.WORDS, tuning);
    /// The entries of a batch that is not part of any queue yet.
    private final EntryBuffer staged = new EntryBuffer(stagedBlocks);

    private final QueueRanges ranges = new QueueRanges();
    private final KnownQueues queues = new KnownQueues(ranges);
    private final QueueRuns runs = new QueueRuns(files, queues, cache, tuning);
    private final DeletedQueues deleted = new DeletedQueues(queues, ranges);
    private final TopicStarts starts = new TopicStarts(queues, ranges);
    private final OlderOffsets older = new OlderOffsets(deleted, starts, ranges);

    private final QueueStarts queueStarts = new QueueStarts(this, queues, ranges, runs, deleted, starts, older);
    private final QueueDamage damage;

    private @Nullable PendingQueues nextContent;
    private TablePages mergedPages = new TablePages();

    private ObjLongConsumer<QueueKey> whenBegun = (_, _) -> {};
    /// The position below which the log was deleted.
    long keptFrom;

    long rewindCount;
    /// The number of entries that have not been written to an index file yet.
    int pending;

    private ConsumeQueues(RunFiles files, IndexConfig config, IndexMemory memory, Consumer<IOException> failed)
            throws IOException {
        super(files, config, memory, EntryLayout.BYTES, failed);
        damage = new QueueDamage(this, queues, runs);
        runs.load(context.clock());
    }

    /// Opens the index on the disk and drops incomplete index files. `failed` is called once if the disk fails: the
    /// node must then stop.
    public static ConsumeQueues open(
            StorageContext context, IndexConfig config, IndexMemory memory, Consumer<IOException> failed)
            throws IOException {
        var files = RunFiles.open(context, DIRECTORY, MAGIC, QueueTable::dataBytes, failed);
        var index = new ConsumeQueues(files, config, memory, failed);
        if (index.damage.dropUnrepaired()) {
            index.close();
            return open(context, config, memory, failed);
        }
        index.queueStarts.hideUnserved();
        return index;
    }

    @Override
    RunFile.Content merged(List<RunFile> old) {
        var content = new MergedQueues(queues, runs, old, Long.MAX_VALUE, tuning);
        mergedPages = content.pages();
        return content;
    }

    @Override
    void replaced(List<RunFile> old, RunFile run) {
        runs.added(run, mergedPages);
        runs.dropClosed();
    }

    /// Returns the part of the index that applies topic deletions, and new starts of topics and of the log.
    public QueueStarts starts() {
        return queueStarts;
    }

    /// Reserves index memory for a queue before the leader accepts its first message. Returns false if the queue is
    /// new and does not fit. Every replica must index the queue, so `heapBytes` supplies the smallest heap size
    /// among them.
    public boolean admit(QueueKey key, LongSupplier heapBytes) {
        if (queues.isKnownOrExpected(key)) return true;
        if (!memory.hasResidentRoom(KnownQueues.heapBytes(key), heapBytes.getAsLong())) return false;
        queues.expect(key);
        account();
        return true;
    }

    /// Releases the memory that `admit` reserved for queues that still have no message, and may never get one.
    /// Called when leadership ends.
    public void forgetAdmitted() {
        queues.forgetExpected();
    }

    /// Keeps an unknown queue at `queueOffset` until its first message, which has that offset, is indexed.
    /// Otherwise a rising floor could move consumers past the message. Does nothing for a known queue.
    public void pinFirstOffset(QueueKey key, long queueOffset) {
        if (queues.get(key) == null) deleted.pin(key, queueOffset);
    }

    /// Reverts every `pinFirstOffset`. Called when leadership ends, because the messages may be truncated.
    public void unpinFirstOffsets() {
        deleted.unpinAll();
    }

    /// Sets the listener that receives the offset of each queue's first message since its topic was created, unless
    /// that is 0. It may also receive a later one, if the queue has become empty. It must not change the index.
    public void whenBegun(ObjLongConsumer<QueueKey> listener) {
        whenBegun = listener;
    }

    /// Sets the index of the messages retained in separate files below the log's start.
    public void setOlderMessages(OlderMessages messages) {
        older.from(messages);
        older.refresh(queues.values());
    }

    /// Recomputes the minimum offsets of the given topics' queues. Called when the files that hold their messages
    /// outside the commit log have changed.
    public void olderChanged(Collection<String> topics) {
        topics.forEach(older::refresh);
    }

    /// Returns true if the queue may have had no message since its topic was created. A deleted topic's queue is known
    /// for as long as its deletion is, which outlasts the deletion's record in the log.
    private boolean mayBeUnused(QueueKey key, @Nullable ConsumeQueue queue) {
        return queue == null || (queue.minOffset() == queue.maxOffset() && deletedAt(key.topic()) > 0);
    }

    /// Adds one message. `queueOffset` must be the queue's `maxOffset`; an empty queue begins at any offset.
    public void append(QueueKey key, long queueOffset, QueueEntry entry) throws IOException {
        var queue = queues.get(key);
        if (queueOffset > 0 && mayBeUnused(key, queue)) whenBegun.accept(key, queueOffset);
        if (queue == null || queueOffset != queue.maxOffset()) queue = begin(key, queue, queueOffset);
        // An empty queue that begins at another offset discards its hidden entries.
        int before = queue.pendingCount();
        queue.append(queueOffset, entry, blocks);
        ranges.changed(queue);
        pending += queue.pendingCount() - before;
    }

    /// Sets a batch's next entry aside. No read and no index file includes it before `appendStaged`.
    public void stage(QueueEntry entry) {
        staged.add(entry);
    }

    /// Adds the staged entries, of which there must be some, like `append` with consecutive offsets.
    public void appendStaged(QueueKey key, long firstOffset) throws IOException {
        append(key, firstOffset, staged.get(0));
        Objects.requireNonNull(queues.get(key)).appendRest(staged);
        pending += staged.count() - 1;
    }

    public void clearStaged() {
        staged.truncateTo(0);
        stagedBlocks.trimSpare(0);
    }

    /// Returns the queue for a message that does not continue a known queue: either `known` is null, or
    /// `queueOffset` is not its next offset. Creates a new queue if necessary.
    private ConsumeQueue begin(QueueKey key, @Nullable ConsumeQueue known, long queueOffset) throws IOException {
        if (known != null) {
            // The run being written may contain entries of the queue that is about to be replaced.
            next.finishOrAbort();
            if (!isForgottenByLeader(known, queueOffset)) return known;
            pending -= known.pendingCount();
        }
        deleted.unpin(key);
        return queues.create(key, queueOffset);
    }

    /// Returns true if a jump to `queueOffset` means that the leader has dropped this queue and created it anew.
    ///
    /// A recreated queue may start above its old end offset (see `DeletedQueues`). Normally all replicas drop a
    /// deleted queue at the same log record, but a leader with a damaged index or another version may do so
    /// earlier.
    private boolean isForgottenByLeader(ConsumeQueue queue, long queueOffset) throws IOException {
        // This rare search of one queue may block, because a record cannot be indexed in part.
        return queueOffset > queue.maxOffset()
                && CachedReads.blocking(() -> queueStarts.isEmptyFrom(queue, deleted.logStart()));
    }

    /// Returns the position of the last record that deleted the topic, 0 if the log has none. Messages below it are
    /// hidden.
    public long deletedAt(String topic) {
        return deleted.deletedAt(topic);
    }

    /// Returns true if the queue still has all messages since its topic was created.
    public boolean isWhole(QueueKey key) {
        long created = deletedAt(key.topic());
        return minOffset(key) == 0 || (created > keptFrom && created >= topicStart(key.topic()));
    }

    /// Returns true if the queue is whole, or begins where a new queue would. The index does not store the offset at
    /// which it began, and a queue below the floor may be an old one that retention has shortened.
    public boolean mayBeWhole(QueueKey key) {
        return isWhole(key) || minOffset(key) == deleted.floor(key);
    }

    /// Returns the number of truncations, resets and lowered topic starts. Only these can make an older message a
    /// queue's first.
    long rewindCount() {
        return rewindCount;
    }

    /// Returns the topic's own start position, or `TopicStarts.OF_THE_LOG` if it has none.
    public long topicStart(String topic) {
        return starts.of(topic);
    }

    /// Returns the log position below which no message of the topic is served.
    public long servedFrom(String topic) {
        long start = topicStart(topic);
        return Math.max(deletedAt(topic), start == TopicStarts.OF_THE_LOG ? keptFrom : start);
    }

    /// Returns the queue's first offset whose record is in the log, or its `maxOffset` if there is none.
    public long firstInLog(QueueKey key) {
        var queue = queues.get(key);
        return queue == null ? deleted.floor(key) : queue.firstInLog();
    }

    /// Returns the log's start position according to the last `LOG_START` record that was indexed, or 0 if the
    /// index knows of no such record.
    public long logStart() {
        return deleted.logStart();
    }

    /// Returns true if the index has applied the `LOG_START` record for the log's current start. After a crash, the
    /// index may lag behind that record. Until it catches up, `minOffset` may be too high for topics whose messages
    /// outlive the commit log.
    public boolean knowsLogStart() {
        return logStart() >= keptFrom;
    }

    /// Returns the start position of every topic that has its own.
    public SortedMap<String, Long> topicStarts() {
        return starts.all();
    }

    @Override
    int unstoredCount() {
        return pending;
    }

    @Override
    long unstoredBytes() {
        return blocks.usedBytes();
    }

    @Override
    void account() {
        queueStarts.forgetPassed();
        long working = unstoredBytes() + blocks.trimSpare(maxUnstoredBytes()) + cache.trim() + writerBytes();
        memory.set(queues.heapBytes() + runs.heapBytes(), working + stagedBlocks.usedBytes() + runs.preparedBytes());
    }

    @Override
    void begin() throws IOException {
        var content = new PendingQueues(queues.values(), config.stepEntries(), tuning);
        assert content.count() == pending : content.count() + " entries, counted " + pending;
        next.begin(position, pending, content);
        nextContent = content;
    }

    @Override
    void written(RunFile run) {
        Objects.requireNonNull(nextContent).moveTo(run, runs);
        nextContent = null;
        pending -= next.entries();
        assert pending >= 0 : pending + " entries in memory after a run of " + next.entries();
    }

    /// Returns the queue's first available offset, including messages retained beyond the commit log, or
    /// `maxOffset` if the queue is empty.
    public long minOffset(QueueKey key) {
        var queue = queues.get(key);
        return queue == null ? deleted.floor(key) : queue.minOffset();
    }

    /// Returns the offset that the queue's next message will get. A new queue usually starts at 0, but may start
    /// higher so that the offsets of a deleted queue are never reused.
    public long maxOffset(QueueKey key) {
        var queue = queues.get(key);
        return queue == null ? deleted.floor(key) : queue.maxOffset();
    }

    /// Returns the offset after the queue's last message; 0 if it had none, or was deleted so long ago that its end
    /// is no longer known.
    public long usedEnd(QueueKey key) {
        var queue = queues.get(key);
        return queue == null ? deleted.recentEnd(key) : queue.maxOffset();
    }

    /// Returns the offset range of every known queue, as an immutable, thread-safe map. The cost is proportional to
    /// the changes since the last call.
    public SortedMap<QueueKey, QueueRange> ranges() {
        return DeletedQueues.queuesOf(ranges.asOfNow());
    }

    /// Returns the offset ranges to store in a checkpoint: those of all queues, plus the pseudo-queues in which
    /// `DeletedQueues` and `TopicStarts` save their state. A new replica restores them with `resetTo`.
    public SortedMap<QueueKey, QueueRange> allRanges() {
        return ranges.asOfNow();
    }

    /// Returns every known queue with its `maxOffset`, sorted.
    public SortedMap<QueueKey, Long> maxOffsets() {
        var offsets = new TreeMap<QueueKey, Long>();
        ranges().forEach((key, range) -> offsets.put(key, range.maxOffset()));
        return offsets;
    }

    /// Returns the entry at `queueOffset`, or empty if the offset is outside `[minOffset, maxOffset)` or the
    /// message is retained beyond the commit log and its entry is corrupt.
    public Optional<QueueEntry> get(QueueKey key, long queueOffset) throws IOException {
        var queue = queues.get(key);
        if (queue == null) return Optional.empty();
        if (isOlder(queue, queueOffset))
            return older.get(key, queueOffset, 1).stream().findFirst();
        try {
            return Optional.ofNullable(queue.get(queueOffset, runs));
        } catch (DamagedRunException e) {
            throw abortRead(e);
        }
    }

    private static boolean isOlder(ConsumeQueue queue, long queueOffset) {
        return queueOffset < queue.firstInLog() && queueOffset >= queue.minOffset();
    }

    /// Returns up to `maxCount` entries starting at `queueOffset`, or none if that is outside `[minOffset,
    /// maxOffset)`. Stops before a corrupt entry of a message retained beyond the commit log.
    public List<QueueEntry> get(QueueKey key, long queueOffset, int maxCount) throws IOException {
        var found = new ArrayList<QueueEntry>();
        addEntries(key, queueOffset, maxCount, found);
        return found;
    }

    /// Returns the entries like `get`, but stops before a cold one, and throws only if that is the first. Each
    /// entry of a sparse queue may lie in another file, and those files may never be cached all at once.
    public List<QueueEntry> getCached(QueueKey key, long queueOffset, int maxCount)
            throws IOException, ColdReadException {
        var found = new ArrayList<QueueEntry>(maxCount);
        CachedReads.attemptSome(found, some -> addEntries(key, queueOffset, maxCount, some));
        return found;
    }

    /// Adds the entries that `get` returns to `found`, which may hold the first of them already. A call that is
    /// repeated after a cold read thus continues where it stopped.
    public void addEntries(QueueKey key, long queueOffset, int maxCount, List<QueueEntry> found) throws IOException {
        var queue = queues.get(key);
        if (queue == null || queueOffset < queue.minOffset()) return;
        long end = Math.min(queue.maxOffset(), queueOffset + maxCount);
        long begin = Math.min(end, queue.firstInLog());
        if (queueOffset < begin) older.addEntries(key, queueOffset, (int) (begin - queueOffset), found);
        if (queueOffset + found.size() < begin) return;
        for (long offset = queueOffset + found.size(); offset < end; offset++) {
            var entry = get(key, offset);
            assert entry.isPresent() : "no entry at " + offset;
            found.add(entry.get());
        }
    }

    @Override
    public boolean prepareDeletion(long below, Runnable retry) throws IOException {
        return runs.forDeletion.prepare(this, queues.values(), _ -> below, retry);
    }

    /// Deletes the entries of records below the given position. Their offsets are never reused.
    @Override
    public void deleteBelow(long below) throws IOException {
        keptFrom = Math.max(keptFrom, below);
        runs.forDeletion.prepareIfBlocking(this, queues.values(), _ -> below);
        try {
            for (var queue : queues.values()) {
                long before = queue.minOffset();
                queue.deleteBelow(below, runs);
                if (queue.minOffset() != before) ranges.changed(queue);
            }
        } catch (DamagedRunException e) {
            throw abortRead(e);
        }
        runs.forDeletion.clear();
        if (!files.wouldDeleteBelow(below)) return;
        merger.abort();
        files.deleteBelow(below);
        runs.dropClosed();
    }

    /// Repairs damage from now on, instead of leaving it to the next startup: entries from `log`, and the rest
    /// through `reindexer`.
    public void repairWith(QueueRunRepair.Messages log, Reindexer reindexer) {
        repair = new IndexRepair(this, run -> Optional.of(new EntryRepair(context, log, run)), reindexer);
    }

    @Override
    void leaveToNextStart(DamagedRunException found) throws IOException {
        damage.found(found);
    }

    @Override
    void repaired(RunFile run) {
        cache.clear();
        super.repaired(run);
    }

    @Override
    void dropFrom(RunFile damaged) throws IOException {
        merger.abort();
        next.abort();
        files.dropFrom(damage.emptyOnDisk(damaged));
        queues.removeIf(_ -> true);
        pending = 0;
        position = files.position();
        rewindCount++;
        runs.load(context.clock());
        try {
            queueStarts.hideUnserved();
            deleteBelow(keptFrom);
        } catch (DamagedRunException earlier) {
            dropFrom(earlier.run());
        }
        older.refresh(queues.values());
    }

    @Override
    public void truncateAfter(long cut) throws IOException {
        if (cut >= position) return;
        LOG.warn("consume queues truncated at={} from={}", cut, position);
        merger.abort();
        next.abort();
        for (var queue : queues.values()) queue.truncatePending(cut);
        boolean changed = files.position() > cut;
        while (files.position() > cut) new QueueTruncation(this, queues, runs, blocks).dropLast(cut);
        if (changed) files.fsyncNames();
        runs.dropClosed();
        queues.removeIf(queue -> queue.maxOffset() == 0);
        var undeleted = deleted.truncateAfter(keptFrom, cut);
        starts.truncateAfter(keptFrom, cut, undeleted);
        pending = queues.values().stream().mapToInt(ConsumeQueue::pendingCount).sum();
        ranges.restart(queues.values());
        position = cut;
        rewindCount++;
        for (var topic : undeleted) queueStarts.recomputeHidden(topic);
        older.refresh(queues.values());
        // Flush now, because messages that have left the log could not be reindexed after a crash.
        if (files.position() < keptFrom) flush();
    }

    /// Resets the index to empty at `start`, with the given end offsets, for a replica that installs a snapshot.
    public void resetTo(long start, SortedMap<QueueKey, Long> maxOffsets) throws IOException {
        merger.abort();
        next.abort();
        queues.removeIf(_ -> true);
        pending = 0;
        position = start;
        rewindCount++;
        keptFrom = start;
        maxOffsets.forEach(queues::create);
        older.refresh(queues.values());
        ranges.restart(queues.values());
        var content = new PendingQueues(queues.values(), config.stepEntries(), tuning);
        files.resetTo(start, content);
        content.moveTo(files.runs().getLast(), runs);
        runs.dropClosed();
        account();
    }
}
