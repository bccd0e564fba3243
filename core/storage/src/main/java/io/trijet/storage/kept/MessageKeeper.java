// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.ColdReadException;
import io.trijet.storage.CommitLog;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps messages that must outlive the log: copies them to `kept/` before retention deletes their segments.
///
/// Owned by the shard's lane. What is kept follows from the log alone: the messages of every topic whose start
/// (`TopicStarts`) lies below the log's start. All replicas therefore keep the same messages. A part of the log is
/// deleted only after its copies are durable, including their file names; after a crash before that point they are
/// copied again.
public final class MessageKeeper implements KeptExchange.Shard, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MessageKeeper.class);

    /// The interval between repair attempts while a file is damaged.
    private static final long REPAIR_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final StorageContext context;
    private final CommitLog log;
    private final ConsumeQueues queues;
    private final KeptMessages kept;
    private final KeptCopy.Sources sources;
    private final KeptCopier copier;
    private final KeptSweep expiry;
    private final KeptSweep compaction;

    private long keptTo;
    /// True while the consume queues are empty because their state is still being fetched from the leader.
    private boolean awaitsState;

    /// The result of the last copy to `kept/` that was made for another replica to fetch. It is remembered so that
    /// the copy is not repeated for each request.
    private Shared shared = new Shared(0, Set.of());

    /// The damaged file that `copier` is rewriting; null if no repair is in progress.
    private @Nullable KeptFile repairing;

    /// True if files may be repaired or deleted. Both drop expired messages, so they must wait until
    /// `deleteUnserved` has run with the topics' current retention.
    private boolean mayRepair;

    /// False if the consume queues may have been replaced since `compact` was called.
    private boolean mayCompact;

    private boolean isRepairScheduled;

    /// The position of the first log record that could not be copied; -1 if there is none.
    private long unreadable = -1;

    private Tail tail = (_, _) -> false;

    /// The records of the log that are not indexed yet.
    public interface Tail {
        /// Returns true if they may move the log's start to `position`, and thereby keep a topic that is not kept
        /// according to the indexed starts. Safe to abort (`CachedReads`).
        boolean mayKeepMore(long position, Indexed indexed) throws IOException;
    }

    /// The starts of the log and of topics according to the records below `end`.
    public record Indexed(long end, long logStart, Map<String, Long> topicStarts) {}

    /// A set of topics whose messages have been copied up to the position `to`.
    private record Shared(long to, Set<String> topics) {}

    /// Creates the keeper, and lets the log and the consume queues read older messages from `kept`. `failed` is
    /// called once if the disk fails: the node must then stop.
    public MessageKeeper(
            StorageContext context,
            CommitLog log,
            ConsumeQueues queues,
            KeptMessages kept,
            long segmentBytes,
            Consumer<IOException> failed) {
        this.context = context;
        this.log = log;
        this.queues = queues;
        this.kept = kept;
        sources = new KeptCopy.Sources(log, queues, kept, KeptCopy.Sizes.of(segmentBytes, context.tuning()));
        copier = new KeptCopier(context, sources, new Obstacles(), failed);
        expiry = new KeptSweep(context, kept, 0, this::deleteExpired);
        compaction = new KeptSweep(context, kept, context.tuned(KeptCompactionRule.NEIGHBOURS), this::compactAmong);
        kept.directory().onFailure(failed);
        log.setOlderRecords(kept);
        kept.damage().onFound(this::repairSoon);
        log.addScrubbedFiles(kept.scrub());
        queues.setOlderMessages(kept.queues(queues::topicStart));
    }

    public void setTail(Tail unindexed) {
        tail = unindexed;
    }

    /// Returns the disk space used by messages retained beyond the commit log.
    public long keptBytes() {
        return kept.bytes();
    }

    /// Returns true if the log may be deleted below `position`. Otherwise starts copying the messages with a longer
    /// retention out of the log, if possible, and runs `whenKept` when that copy succeeds.
    public boolean isKeptBelow(long position, Runnable whenKept) throws IOException {
        if (awaitsState || kept.isIncomplete() || kept.isAdding()) return false;
        return position <= keptTo
                || copy(topicsFrom(position - 1), position, () -> {
                    keptTo = position;
                    whenKept.run();
                });
    }

    /// Returns true if deleting the log below `position` may require copying messages out of it.
    public boolean mayCopyBelow(long position) {
        return queues.topicStarts().values().stream().anyMatch(start -> start < position);
    }

    /// Returns the topics that have their own retention and whose start position is at or below `position`.
    private Set<String> topicsFrom(long position) {
        return queues.topicStarts().entrySet().stream()
                .filter(start -> start.getValue() <= position)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// Starts copying the topics' messages below `to`, unless another copy is in progress. Returns true if it is
    /// known at once that there is nothing to copy.
    private boolean copy(Set<String> topics, long to, Runnable whenDone) {
        if (topics.isEmpty()) return true;
        if (copier.isCopying()) return false;
        return start(KeptCopy.ofLog(sources, topics, to), whenDone, whenDone);
    }

    private boolean start(KeptCopy copy, Runnable whenEmpty, Runnable whenDone) {
        return copier.start(copy, whenEmpty, () -> {
            unreadable = -1;
            whenDone.run();
        });
    }

    /// Returns true if another replica can fetch from `kept/` all long-retention messages below `position`.
    /// Otherwise starts copying them there from the log, if possible.
    ///
    /// Copying requires knowing which topics have a long retention. A replica normally knows this once it has
    /// indexed a `LOG_START` record that reaches `position`. If the requester installed a snapshot, there may be no
    /// such record. Then only the replica with the most recent log (`isCurrent`) can decide, unless the record is
    /// in its unindexed tail.
    @Override
    public boolean isFetchableBelow(long position, boolean isCurrent) throws IOException {
        if (position <= Math.max(keptTo, log.startPosition())) return true;
        boolean isKnown =
                position <= queues.position() && (isCurrent || position <= queues.logStart()) && knowsTopics();
        if (!isKnown) return false;
        if (position > queues.logStart()
                && tail.mayKeepMore(position, new Indexed(queues.position(), queues.logStart(), queues.topicStarts())))
            return false;
        var topics = topicsFrom(queues.logStart());
        if (shared.to >= position && shared.topics.equals(topics)) return true;
        return copy(topics, position, () -> shared = new Shared(position, topics));
    }

    @Override
    public void keptMessagesChanged(Set<String> topics) {
        queues.olderChanged(topics);
        unreadable = -1;
    }

    @Override
    public Optional<Long> unreadable() {
        return unreadable < log.startPosition() ? Optional.empty() : Optional.of(unreadable);
    }

    /// Suspends copying and deletion until the consume queues' state, which says which topics have a longer
    /// retention, has arrived from the leader.
    public void awaitState() {
        drop();
        awaitsState = true;
        mayRepair = false;
    }

    /// Aborts the copy in progress and lifts the suspension set by `awaitState`. Called after the log or the
    /// consume queues were truncated or replaced.
    public void forget() {
        awaitsState = false;
        mayRepair = false;
        drop();
    }

    private void drop() {
        keptTo = 0;
        abortCopy();
    }

    private void abortCopy() {
        mayCompact = false;
        shared = new Shared(0, Set.of());
        repairing = null;
        copier.abort();
    }

    /// Starts deleting the files whose messages have all expired.
    public void deleteUnserved() {
        if (!knowsTopics()) return;
        mayRepair = true;
        repairSoon();
        expiry.start();
    }

    private boolean deleteExpired(List<KeptFile> files) {
        if (!mayRepair || !knowsTopics()) return false;
        int count = kept.deleteUnserved(files, queues::topicStart);
        if (count > 0) LOG.info("files of kept messages deleted count={}", count);
        return true;
    }

    /// Returns true if this replica knows which topics have a longer retention than the log. It does not know while
    /// it fetches state or files from another replica, or before it has indexed the record that set the log's
    /// current start.
    private boolean knowsTopics() {
        return !awaitsState && !kept.isIncomplete() && !kept.isAdding() && queues.logStart() >= log.startPosition();
    }

    private void repairSoon() {
        if (isRepairScheduled || !mayRepair || kept.damage().damaged().isEmpty()) return;
        isRepairScheduled = true;
        kept.scope().at(context.clock().nanos() + REPAIR_INTERVAL_NANOS, () -> {
            isRepairScheduled = false;
            repair();
            repairSoon();
        });
    }

    /// Rewrites a damaged file from its intact parts and from the copies of other replicas.
    private void repair() {
        if (copier.isCopying() || !mayRepair || !knowsTopics()) return;
        // A file from another replica may extend beyond the consume queues, which determine the messages to
        // copy.
        var damaged = kept.damage().nextToRewrite(queues.position());
        if (damaged.isEmpty()) return;
        repairing = damaged.get();
        rewrite(List.of(damaged.get()));
    }

    /// Rewrites files that waste space. Should not be called while log segments are due for deletion, because a
    /// running compaction delays their deletion.
    public void compact() {
        mayCompact = true;
        compaction.start();
    }

    private boolean compactAmong(List<KeptFile> files) throws ColdReadException {
        if (copier.isCopying() || !mayCompact || !knowsTopics()) return false;
        var waste = KeptCompactionRule.find(KeptLoads.of(sources, files), sources.sizes(), context.tuning());
        if (!waste.isEmpty()) rewrite(files.subList(waste.first(), waste.end()));
        return waste.isEmpty();
    }

    private void rewrite(List<KeptFile> files) {
        Runnable delete = () -> {
            repairing = null;
            kept.delete(files);
        };
        if (start(KeptCopy.ofFiles(sources, files), delete, () -> repairing = null)) delete.run();
    }

    @Override
    public void close() {
        drop();
        kept.close();
    }

    private final class Obstacles implements KeptCopier.Obstacles {
        @Override
        public void stale() {
            drop();
        }

        @Override
        public void diskFull() {
            // An earlier copy stays valid. Its deletion may be pending, and there is no room to repeat it.
            abortCopy();
        }

        @Override
        public void corrupt(CorruptRecordException damage) {
            defer(damage);
        }
    }

    /// Aborts the copy at a corrupt record. By the next attempt, the record may have been repaired or received in
    /// another replica's file.
    private void defer(CorruptRecordException damage) {
        if (repairing != null) {
            LOG.warn(
                    "a kept file can be repaired only from another replica file={} why={}",
                    repairing.path(),
                    damage.getMessage());
            kept.damage().stall(repairing);
        }
        // Handle only damage in the log: damage in a kept file was already recorded by the failed read.
        if (!(damage instanceof ArchivedRecordException) && damage.position() >= log.startPosition()) {
            LOG.warn(
                    "log deletion is paused until a damaged record can be copied to kept/;"
                            + " other replicas may have it. If none does, lower the retention of its topic,"
                            + " which deletes older messages why={}",
                    damage.getMessage());
            log.suspect(damage.position());
            if (unreadable < log.startPosition()) unreadable = damage.position();
        }
        drop();
    }
}
