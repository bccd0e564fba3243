// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.cluster.retention.RetentionAgreement;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.ReadPriority;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Appender;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.kept.ArchivedFile;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the oldest kept messages to the archive once they take too much space, and drops expired ones from the
/// archive.
///
/// Owned by the shard's lane. The leader first logs an object's name as *released*, which schedules it for deletion. It
/// then uploads a file to that object, and logs that the archive has the file, which cancels the deletion. Only once
/// that is committed do replicas delete their local files (`KeptArchive`), each after it has seen the object. So after
/// any failure the log names every object that the shard has stored, and `ObjectDeleter` deletes those that belong to
/// no file.
///
/// Below feature level 4 nothing can be released: files are stored, and none is dropped or deleted.
public final class Archiver {
    private static final Logger logger = LoggerFactory.getLogger(Archiver.class);

    private static final long BACKOFF_NANOS = Duration.ofSeconds(10).toNanos();
    /// The maximum number of archived files per shard: 25 TiB, if all are full.
    private static final int MAX_FILES = 100_000;
    /// The shard components that the archiver uses. `hasCaughtUp` reports whether the shard's state is up to date.
    public record Sources(
            KeptArchive archive,
            Log log,
            ConsumeQueues queues,
            StateMachine machine,
            Appender appender,
            ShardLeadership leadership,
            FeatureLevel level,
            BooleanSupplier hasCaughtUp,
            ClusterRetention retention,
            BooleanSupplier knowsSettings) {}

    private final ShardContext context;
    private final Sources sources;
    private final Optional<ObjectStorage> objects;
    private final RandomGenerator randomness;
    private final ObjectNames names;
    private final ObjectDeleter deleter;
    private final long logEndAtStart;
    private final Job storing;

    /// The object name reserved for the next upload; empty if none is chosen.
    private Optional<Reservation> reservation = Optional.empty();

    /// True while an upload is in flight, or its log record is pending.
    private boolean isStoring;

    /// The archive's file count when it was last checked for expired and lost files. The next two fields hold its
    /// end position then, and the time of the check.
    private int seenCount;

    private long seenEnd;
    private long seenNanos;
    private boolean isFullReported;
    /// True if the last upload failed and the failure has been logged.
    private boolean hasFailed;

    private long backoffUntilNanos;

    /// The object name chosen for a file's upload, which retries of the upload reuse. It is valid only in the
    /// leader term that chose it; `leadsFrom` is the log position at which that term began.
    private record Reservation(String object, long leadsFrom, long from, long to, int checksum) {
        boolean isFor(KeptArchive.Upload upload, long currentLeadsFrom) {
            return leadsFrom == currentLeadsFrom
                    && from == upload.from()
                    && to == upload.to()
                    && checksum == upload.checksum();
        }
    }

    public Archiver(ShardContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
        logEndAtStart = sources.log.end();
        objects = context.environment().objects();
        backoffUntilNanos = context.clock().nanos();
        randomness = context.environment().randomness();
        names = ObjectNames.of(context.config().clusterId(), context.name());
        deleter = new ObjectDeleter(context, sources.machine, names, this::graceMillis);
        var name = "archiving the kept messages of " + context.name();
        storing = Job.inEach(sources.leadership::termScope, name, ReadPriority.BACKGROUND, this::storeNext);
    }

    /// Returns how long an unused object is retained before it is deleted: the longest grace period configured on
    /// any node. The result is unlimited until this node has the current settings, because the period may have been
    /// raised while the node was down.
    private long graceMillis() {
        return sources.knowsSettings.getAsBoolean()
                ? sources.retention.agreement().largest(ComparedSetting.ARCHIVE_GRACE)
                : RetentionAgreement.UNLIMITED;
    }

    public void everySecond() {
        if (!sources.hasCaughtUp.getAsBoolean()) return;
        var archived = sources.machine.safeState().archived();
        sources.archive.setFiles(archived);
        boolean isDue = isDue(archived.size(), end(archived));
        if (isDue && knowsEarlierRecords()) sources.archive.reportLost(sources.queues.topicStarts());
        if (objects.isEmpty()) return;
        if (isDue) sources.archive.replaceNext();
        if (!mayChangeArchive()) return;
        storing.run();
        if (!isDue || !canRelease()) return;
        dropUnserved();
        deleter.deleteDue(objects.get(), reservation.map(Reservation::object));
    }

    private boolean mayChangeArchive() {
        return sources.leadership.isHere()
                && sources.leadership.isTermSafe()
                && sources.level.current() >= FeatureLevel.ARCHIVE;
    }

    /// Returns true once the log that this process found is committed. The stored safe end lags behind the log, so an
    /// earlier process may have replaced a file whose location this one does not know yet.
    private boolean knowsEarlierRecords() {
        return sources.queues.position() >= Math.min(logEndAtStart, sources.log.end());
    }

    private boolean canRelease() {
        return sources.level.current() >= FeatureLevel.OWNERSHIP;
    }

    /// Returns whether it is time to check the archive for expired and lost files. That happens once per retention
    /// interval, and after each change of the archive.
    private boolean isDue(int count, long end) {
        long now = context.clock().nanos();
        boolean isSame = count == seenCount && end == seenEnd;
        if (isSame && now - seenNanos < context.config().limits().get(Limit.RETENTION_INTERVAL)) return false;
        seenCount = count;
        seenEnd = end;
        seenNanos = now;
        return true;
    }

    /// Returns the end position of the last archived file, or 0 if there is none.
    private static long end(SortedMap<Long, ArchivedFile> archived) {
        return archived.isEmpty() ? 0 : archived.lastKey();
    }

    // ---- storing

    private Job.Next storeNext() throws IOException, ColdReadException {
        if (!mayStore()) return Job.Next.DONE;
        var state = sources.machine.state();
        var archived = state.archived();
        if (isFull(archived.size() + state.releasedObjects().size())) return Job.Next.DONE;
        long maxBytes = context.config().limits().get(Limit.ARCHIVE_AFTER);
        try {
            var next = CachedReads.attempt(() -> sources.archive.next(maxBytes, end(archived)));
            if (next.isEmpty()) reservation = Optional.empty();
            else storeIfReserved(next.get());
        } catch (CorruptRecordException e) {
            // Retry later: the corrupt file will be fetched again from another member.
            backOff();
        }
        return Job.Next.DONE;
    }

    private boolean mayStore() {
        // A replica with a different archive would delete its local copy of a file that it cannot read there.
        return mayChangeArchive()
                && sources.retention.agreement().hasOneArchive()
                && !isStoring
                && context.clock().nanos() - backoffUntilNanos >= 0;
    }

    /// Returns true once the reservation of an object name for this file is committed. Reserves a name if there is
    /// none.
    private boolean isReserved(KeptArchive.Upload upload) {
        long leadsFrom = sources.appender.leadsFrom();
        var known = reservation.filter(reserved -> reserved.isFor(upload, leadsFrom));
        if (!canRelease() || known.isEmpty()) {
            var object = names.next(upload.from(), upload.to(), randomness);
            reservation =
                    Optional.of(new Reservation(object, leadsFrom, upload.from(), upload.to(), upload.checksum()));
            if (!canRelease()) return true;
            deleter.release(List.of(object), _ -> context.lane().post(this::everySecond));
            return false;
        }
        var object = known.get().object();
        // The name was chosen before the feature level was raised, so it was never logged.
        if (!sources.machine.state().releasedObjects().containsKey(object)) reservation = Optional.empty();
        return sources.machine.safeState().releasedObjects().containsKey(object);
    }

    /// Returns whether the archive accepts no more files. The file list is bounded because all replicas keep it in
    /// memory and send it in snapshots.
    private boolean isFull(int files) {
        boolean isFull = files >= MAX_FILES || sources.machine.admission().freeBytes() <= 0;
        if (isFull && !isFullReported)
            logger.error(
                    "the archive has {} files of {} and accepts no more:"
                            + " lower the retention of topics, which deletes older messages{}",
                    files,
                    context.name(),
                    files < MAX_FILES ? ", or raise TRIJET_NODE_HEAP" : "");
        isFullReported = isFull;
        return isFull;
    }

    /// Returns the newest store time in a record. The log is in time order, so a file's last record has its newest
    /// message.
    private long newestMillis(long record) throws IOException {
        long newest = 0;
        try (var view = sources.log.transientView(record, 1)) {
            var reader = RecordReader.trusting(view.bytes(), record);
            if (!reader.next()) return newest;
            var payload = reader.payload();
            for (long at = 0; at < payload.byteSize(); at += MessageCodec.storedBytes(payload, at))
                newest = Math.max(newest, MessageCodec.storeTimestamp(payload, at));
        }
        return newest;
    }

    /// Passes the file's content on to an upload, or closes it.
    private void storeIfReserved(KeptArchive.Upload upload) throws IOException, ColdReadException {
        var newestMillis = OptionalLong.empty();
        try {
            if (isReserved(upload))
                newestMillis = OptionalLong.of(CachedReads.attempt(() -> newestMillis(upload.lastRecord())));
        } finally {
            if (newestMillis.isEmpty()) upload.content().close();
        }
        newestMillis.ifPresent(millis -> store(objects.orElseThrow(), upload, millis));
    }

    private void store(ObjectStorage archive, KeptArchive.Upload upload, long newestMillis) {
        long leadsFrom = sources.appender.leadsFrom();
        var name = reservation.orElseThrow().object();
        isStoring = true;
        archive.put(name, upload.content(), context.lane(), new ObjectStorage.Callback<>() {
            @Override
            public void completed(Long bytes) {
                boolean isWhole = bytes == upload.content().bytes();
                boolean leads = sources.appender.isOpen() && sources.appender.leadsFrom() == leadsFrom;
                if (isWhole && leads) report(upload, name, newestMillis);
                else if (isWhole) isStoring = false;
                else failed(new IOException("the archived object has " + bytes + " bytes"));
            }

            @Override
            public void failed(IOException why) {
                isStoring = false;
                backOff();
                sources.archive.failed(upload);
                context.meter().add(BrokerMetric.ARCHIVE_STORES_FAILED, 1);
                if (hasFailed) return;
                hasFailed = true;
                logger.warn(
                        "messages stay on the nodes' disks because the upload"
                                + " to the archive failed: {} broker={} object={}",
                        why.getMessage(),
                        context.name(),
                        name);
            }
        });
    }

    private void report(KeptArchive.Upload upload, String name, long newestMillis) {
        hasFailed = false;
        var file = upload.as(name, newestMillis);
        reservation = Optional.empty();
        var covered = sources.machine.state().archived().tailMap(file.from() + 1).values().stream()
                .filter(file::covers);
        release(covered.toList());
        // Posted, because the committed state advances only after the listeners of its records have been
        // notified.
        boolean isProposed = sources.machine.propose(
                new StateChange.FileArchived(file),
                _ -> context.lane().post(() -> {
                    isStoring = false;
                    everySecond();
                }));
        if (!isProposed) {
            isStoring = false;
            return;
        }
        context.meter().add(BrokerMetric.ARCHIVE_FILES_STORED, 1);
        context.meter().add(BrokerMetric.ARCHIVE_BYTES_STORED, file.bytes());
        logger.info(
                "messages archived broker={} from={} to={} bytes={} object={}",
                context.name(),
                file.from(),
                file.to(),
                file.bytes(),
                name);
    }

    private void backOff() {
        backoffUntilNanos = context.clock().nanos() + BACKOFF_NANOS;
    }

    // ---- dropping

    /// Removes the archived files whose messages have all expired. One log record schedules their objects for
    /// deletion and a second removes the files, so no object is leaked if only the first commits.
    private void dropUnserved() {
        var archived = sources.machine.state().archived();
        var files = sources.archive.unserved(sources.queues.topicStarts()).stream()
                .flatMap(end -> Stream.ofNullable(archived.get(end)))
                .limit(context.tuned(ObjectDeleter.MAX_OBJECTS))
                .toList();
        if (files.isEmpty()) return;
        logger.info("archived messages expired broker={} files={}", context.name(), files.size());
        release(files);
        sources.machine.propose(
                new StateChange.FilesDropped(
                        files.stream().map(ArchivedFile::to).toList()),
                AppendListener.NOBODY);
    }

    private void release(List<ArchivedFile> files) {
        if (files.isEmpty() || !canRelease()) return;
        deleter.release(files.stream().map(ArchivedFile::object).toList(), AppendListener.NOBODY);
    }
}
