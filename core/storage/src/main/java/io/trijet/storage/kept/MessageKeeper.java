// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane.Timer;
import io.trijet.storage.CommitLog;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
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

    /// The lane copies for this long, and then does other work for at least `PAUSE_NANOS`.
    private static final long STEP_NANOS = Duration.ofNanos(500_000).toNanos();

    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    /// While a file is damaged, so often it is seen whether its repair can go on.
    private static final long REPAIR_EVERY_NANOS = Duration.ofMillis(500).toNanos();

    private final StorageContext context;
    private final CommitLog log;
    private final ConsumeQueues queues;
    private final KeptMessages kept;
    private final KeptCopy.Sizes sizes;
    private final Consumer<IOException> failed;
    /// Null while nothing is copied.
    private @Nullable KeptCopy copying;

    private long keptTo;
    /// The queues know of no topic: their state is on its way from a leader.
    private boolean awaitsState;

    /// What was copied before its time, for a new replica.
    private Shared shared = new Shared(0, Set.of());

    /// The damaged file that `copying` writes again; null if it does something else.
    private @Nullable KeptFile repairing;

    /// Null while no file is damaged.
    private @Nullable Timer repairTimer;
    /// A repair leaves out what is not served, so it waits until the shard has first deleted by that knowledge.
    private boolean mayRepair;

    private boolean isFullReported;

    /// The first record of the log that could not be copied; -1 if there is none.
    private long unreadable = -1;

    /// Messages of these topics are kept up to here.
    private record Shared(long to, Set<String> topics) {}

    /// `failed` is called once if the disk fails: the node must end.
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
        this.sizes = KeptCopy.Sizes.of(segmentBytes, context.tuning());
        this.failed = failed;
        log.continueInto(kept);
        kept.damage().onFound(this::repairSoon);
        log.scrubAlso(kept.scrub());
        queues.continueInto(kept.queues());
    }

    /// What the kept messages take on the disk.
    public long keptBytes() {
        return kept.bytes();
    }

    /// True if the log may be deleted below `position`. Otherwise what must be kept of it is being copied, and
    /// `whenKept` runs once that is done, if it can be.
    public boolean isKeptBelow(long position, Runnable whenKept) throws IOException {
        if (awaitsState || kept.isIncomplete()) return false;
        return position <= keptTo
                || copy(topicsFrom(position - 1), position, () -> {
                    keptTo = position;
                    whenKept.run();
                });
    }

    /// Topics that begin at or below `position`.
    private Set<String> topicsFrom(long position) {
        return queues.topicStarts().entrySet().stream()
                .filter(start -> start.getValue() <= position)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// True if there is nothing to copy.
    private boolean copy(Set<String> topics, long to, Runnable whenDone) throws IOException {
        if (topics.isEmpty()) return true;
        if (copying != null) return false;
        try {
            var copy = KeptCopy.ofLog(sources(), topics, to);
            if (copy.isDone()) return true;
            copying = copy;
            goOn(copy, whenDone);
        } catch (CorruptRecordException e) {
            putOff(e);
        }
        return false;
    }

    private KeptCopy.Sources sources() {
        return new KeptCopy.Sources(log, queues, kept, sizes);
    }

    /// A topic that is kept longer begins where the log once did; others, if anywhere, further on. Which ones these
    /// are is known once the record was read that lets the log begin there. Where a replica's log begins further
    /// on, because it has the state of that position, only the member with the most recent log knows.
    @Override
    public boolean isSharedBelow(long position, boolean isCurrent) throws IOException {
        if (position <= Math.max(keptTo, log.startPosition())) return true;
        boolean isKnown =
                position <= queues.position() && (isCurrent || position <= queues.logStart()) && knowsTopics();
        if (!isKnown) return false;
        var topics = topicsFrom(queues.logStart());
        if (shared.to >= position && shared.topics.equals(topics)) return true;
        return copy(topics, position, () -> shared = new Shared(position, topics));
    }

    @Override
    public void taken(Set<String> topics) {
        queues.olderChanged(topics);
        unreadable = -1;
    }

    @Override
    public Optional<Long> unreadable() {
        return unreadable < log.startPosition() ? Optional.empty() : Optional.of(unreadable);
    }

    /// Nothing is copied or deleted until the queues know which topics are kept.
    public void awaitState() {
        drop();
        awaitsState = true;
        mayRepair = false;
    }

    /// The log or the queues are not what they were: what is being copied is void.
    public void forget() {
        awaitsState = false;
        mayRepair = false;
        drop();
    }

    private void drop() {
        keptTo = 0;
        shared = new Shared(0, Set.of());
        var copy = copying;
        copying = null;
        repairing = null;
        if (copy == null) return;
        try {
            copy.giveUp();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    /// Deletes files of which nothing is served any more.
    public void deleteUnserved() throws IOException {
        if (!knowsTopics()) return;
        mayRepair = true;
        repairSoon();
        int count = kept.deleteBelow(queues.topicStarts());
        if (count > 0) LOG.info("files of kept messages deleted count={}", count);
    }

    /// False while the state is on its way from a leader, or files from any member.
    private boolean knowsTopics() {
        return !awaitsState && !kept.isIncomplete() && queues.logStart() >= log.startPosition();
    }

    private void repairSoon() {
        if (repairTimer != null || !mayRepair || kept.damage().damaged().isEmpty()) return;
        repairTimer = context.lane().at(context.clock().nanos() + REPAIR_EVERY_NANOS, () -> {
            repairTimer = null;
            try {
                repair();
                repairSoon();
            } catch (IOException e) {
                failed.accept(e);
            }
        });
    }

    /// Rewrites a damaged file from its intact parts and from the copies of other replicas.
    private void repair() throws IOException {
        if (copying != null || !mayRepair || !knowsTopics()) return;
        // A file from another member may reach further than the queues, which say what is copied.
        var damaged = kept.damage().nextToRewrite(queues.position());
        if (damaged.isEmpty()) return;
        repairing = damaged.get();
        rewrite(List.of(damaged.get()));
    }

    /// Writes files again that take more room than they need. To be called when the log has nothing to delete: that
    /// would have to wait.
    public void compact() throws IOException {
        if (copying != null || kept.isEmpty() || !knowsTopics()) return;
        var waste = KeptCompactionRule.find(kept.loads(queues::minOffset), sizes, context.tuning());
        if (!waste.isEmpty()) rewrite(List.copyOf(kept.files().subList(waste.first(), waste.end())));
    }

    private void rewrite(List<KeptFile> files) throws IOException {
        try {
            var copy = KeptCopy.ofFiles(sources(), files);
            if (copy.isDone()) {
                repairing = null;
                kept.delete(files);
                return;
            }
            copying = copy;
            goOn(copy, () -> repairing = null);
        } catch (CorruptRecordException e) {
            putOff(e);
        }
    }

    @Override
    public void close() {
        mayRepair = false;
        if (repairTimer != null) repairTimer.cancel();
        drop();
        kept.close();
    }

    private void goOn(KeptCopy copy, Runnable whenDone) {
        if (copying != copy) return;
        try {
            if (!log.hasSpare(copy.maxBytes())) {
                context.meter().add(StorageMetric.KEPT_PUT_OFF, 1);
                if (!isFullReported)
                    LOG.error("not enough disk space for messages with a longer retention than the log,"
                            + " so log deletion is paused: free some space, or lower the retention of topics");
                isFullReported = true;
                drop();
            } else if (copy.step(context.clock(), context.clock().nanos() + STEP_NANOS)) {
                context.lane().at(context.clock().nanos() + PAUSE_NANOS, () -> goOn(copy, whenDone));
            } else {
                fsync(copy, copy.end(), whenDone);
            }
        } catch (CorruptRecordException e) {
            putOff(e);
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    /// Until the next time: by then a record of the log may have been repaired, or have come in another's file.
    private void putOff(CorruptRecordException damage) {
        if (repairing != null) {
            LOG.warn(
                    "a kept file can be repaired only from another replica file={} why={}",
                    repairing.path(),
                    damage.getMessage());
            kept.damage().stall(repairing);
        }
        // Damage in a kept file was recorded where it was read.
        if (!(damage instanceof ArchivedRecordException) && damage.position() >= log.startPosition()) {
            LOG.warn(
                    "log deletion is paused until a damaged record can be copied to kept/;"
                            + " other replicas may have it. If none does, lower the retention of its topic why={}",
                    damage.getMessage());
            log.suspect(damage.position());
            if (unreadable < log.startPosition()) unreadable = damage.position();
        }
        drop();
    }

    private void fsync(KeptCopy copy, DiskFile file, Runnable whenDone) {
        file.fsync(
                context.lane(),
                Fsynced.then(
                        () -> {
                            file.close();
                            if (copying == copy) name(copy, kept.nextName(), whenDone);
                        },
                        failed));
    }

    private void name(KeptCopy copy, String name, Runnable whenDone) throws IOException {
        kept.disk().rename(KeptDraft.NAME, name);
        kept.disk()
                .fsyncNames(
                        context.lane(),
                        Fsynced.then(
                                () -> {
                                    if (copying == copy) named(copy, name, whenDone);
                                    // Otherwise it would lie unchecked until the next start, and count then.
                                    else kept.disk().delete(name);
                                },
                                failed));
    }

    private void named(KeptCopy copy, String name, Runnable whenDone) throws IOException {
        var file = kept.openWritten(name);
        kept.add(file);
        queues.olderChanged(file.topics());
        isFullReported = false;
        context.meter().add(StorageMetric.KEPT_FILES_WRITTEN, 1);
        LOG.info("messages kept from={} to={} bytes={} file={}", file.from(), file.to(), file.bytes(), name);
        if (copy.isDone()) {
            copying = null;
            unreadable = -1;
            whenDone.run();
        } else {
            goOn(copy, whenDone);
        }
    }
}
