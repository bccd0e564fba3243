// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.backup.ClusterSource.Extent;
import io.trijet.broker.backup.ClusterSource.State;
import io.trijet.consensus.Generation;
import io.trijet.shard.state.StateChangeCodec;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.ArchivedFile;
import io.trijet.storage.kept.KeptBackup;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Brings one shard's part of a backup directory up to date: its log, its kept files and a broker state.
///
/// The log is copied last, up to a position that the leader confirms at that time. It therefore has everything
/// acknowledged before the backup began, and is at least as recent as every other part: no kept file extends beyond it,
/// and it names the object of each file that the cluster has archived meanwhile.
final class ShardBackup {
    /// The maximum number of copy rounds. A first backup needs another round if retention deletes more of the
    /// commit log while older messages are being copied. Each round has less to copy than the previous one.
    private static final int MAX_ROUNDS = 10;

    private static final int READ_BYTES = 1 << 20;

    private final ClusterSource source;
    private final BackupDirectory directory;
    private final int number;
    private final String shard;
    private final BlockingLog log;
    private final KeptBackup kept;
    private final BackupProgress progress;

    /// Whether a leader confirmed the position up to which the log was last copied.
    private boolean isConfirmed;

    ShardBackup(ClusterSource source, BackupDirectory directory, int number, BlockingLog log, BackupProgress progress)
            throws BackupRejectedException, IOException {
        this.source = source;
        this.directory = directory;
        this.number = number;
        this.shard = directory.shardName(number);
        this.log = log;
        this.kept = directory.kept(number);
        this.progress = progress;
    }

    BackupManifest.Shard copy() throws BackupRejectedException, IOException {
        long start = continueLog(0);
        // A log that starts at 0 needs neither a saved state nor kept files.
        if (start == 0) return done(start, OptionalLong.empty(), List.of());
        int nodesTried = 0;
        for (int round = 0; round < MAX_ROUNDS + nodesTried; round++) {
            var before = log.startPoint();
            kept.copy(request -> source.kept(shard, request), start, bytes -> progress.kept(shard, bytes));
            var state = source.state(shard);
            long next = continueLog(Math.max(kept.end(), state.position()));
            if (log.startPoint().equals(before) && state.position() >= before.position()) {
                if (reconcileKept(state)) return done(start, state);
                if (!source.preferNode(nodesTried++)) throw unlistedIndex();
            }
            start = next;
        }
        throw new IOException("retention deletes the log of " + shard + " faster than this backup copies it");
    }

    private IOException unlistedIndex() {
        return new IOException("no known archive object holds some messages of " + shard
                + ": list all nodes in --url, and check their /health/ready for damage");
    }

    /// Checks the copied files of messages retained beyond the commit log, and drops those that have expired.
    /// Returns false if some must be copied again because they refer to an archive object that the log does not
    /// list. This can happen if they came from a former leader whose last records were lost.
    private boolean reconcileKept(State state) throws IOException {
        if (kept.numbers().isEmpty()) return true;
        var snapshot = StateSnapshot.restoreStorage(state.bytes());
        kept.dropUnserved(TopicStarts.in(snapshot.nextOffsets()), snapshot.logStart());
        if (kept.archivedBytes() == 0) return true;

        var listed = new TreeMap<>(snapshot.state().archived());
        for (var file : archivedSince(state.position())) listed.put(file.to(), file);
        return !kept.dropFromFirstUnlisted(listed);
    }

    private List<ArchivedFile> archivedSince(long from) throws IOException {
        log.fsync();
        var files = new ArrayList<ArchivedFile>();
        long end = log.last().position();
        for (long position = from; position < end; ) {
            var records = log.read(position, READ_BYTES);
            var reader = RecordReader.trusting(records, position);
            while (reader.next())
                if (reader.kind() == RecordKind.STATE)
                    StateChangeCodec.archivedFile(reader.payload()).ifPresent(files::add);
            position += records.byteSize();
        }
        return files;
    }

    private BackupManifest.Shard done(long start, State state) throws IOException {
        directory.save(number, state);
        if (kept.archivedBytes() > 0)
            progress.note(Math.ceilDiv(kept.archivedBytes(), 1 << 20) + " MiB of " + shard
                    + " are in the archive only: a restore needs the archive,"
                    + " which keeps them until archive-grace after their retention ends");
        return done(start, OptionalLong.of(state.position()), kept.numbers());
    }

    private BackupManifest.Shard done(long start, OptionalLong state, List<Long> keptFiles) throws IOException {
        if (!isConfirmed)
            progress.note("no leader has confirmed the end of " + shard
                    + ": the backup has what the node had, which may be incomplete; leaders confirm"
                    + " the end after 'trijet upgrade --finish', unless --without-leader is given");
        log.fsync();
        var last = log.last();
        return new BackupManifest.Shard(shard, start, last.position(), last.term(), state, Optional.of(keptFiles));
    }

    /// Copies the shard's new log records to the backup, up to the high watermark or position `min`, whichever is
    /// higher. Returns the first position that both the cluster's log and the backup still have.
    private long continueLog(long min) throws BackupRejectedException, IOException {
        var confirmed = source.confirmedEnd(shard);
        isConfirmed = confirmed.isPresent();
        var extent = extent(confirmed);
        if (!extent.isContinuing(log.last())) {
            restartCopy(extent, discardedMessagesError());
            kept.clear();
        }
        copyLog(extent, Math.max(min, Math.max(extent.safeEnd(), confirmed.orElse(0))));
        return Math.max(log.startPoint().position(), extent.start().position());
    }

    /// Returns the available part of the cluster's log. After a forced recovery the log may be shorter than this
    /// backup; in that case this does not wait for a node to reach the backup's end.
    private Extent extent(OptionalLong confirmed) throws IOException {
        var last = log.last();
        if (confirmed.isPresent() && confirmed.getAsLong() < last.position()) {
            var shorter = source.extent(shard, confirmed.getAsLong());
            if (shorter.termBefore() / Generation.TERMS > last.term() / Generation.TERMS) return shorter;
        }
        return source.extent(shard, last.position());
    }

    private void copyLog(Extent extent, long end) throws BackupRejectedException, IOException {
        var known = extent;
        long position = log.last().position();
        progress.copyStarted(shard, position, end);
        while (position < end) {
            var records = position < known.start().position()
                    ? Optional.<MemorySegment>empty()
                    : source.records(shard, position);
            if (records.isPresent()) {
                position = append(records.get());
            } else {
                known = source.extent(shard, position);
                position = restartCopy(
                        known, "retention has deleted what follows this backup of " + shard + " in the cluster");
                progress.copyStarted(shard, position, end);
            }
            progress.at(position);
        }
    }

    private long append(MemorySegment records) throws BackupRejectedException, IOException {
        try {
            return log.appendCopy(records);
        } catch (IOException e) {
            if (!(e.getCause() instanceof CorruptRecordException)) throw e;
            throw new BackupRejectedException(discardedMessagesError() + BackupDirectory.NEW_DIRECTORY_ADVICE, e);
        }
    }

    private String discardedMessagesError() {
        return "the cluster discarded messages of " + shard
                + " that this backup has, in a promotion or a forced recovery";
    }

    /// Discards the log copied so far, and returns the start of the cluster's log, where copying restarts. If the
    /// directory holds a complete backup, leaves it intact and throws with the message `why`.
    private long restartCopy(Extent extent, String why) throws BackupRejectedException, IOException {
        if (directory.hasComplete(number))
            throw new BackupRejectedException(why + BackupDirectory.NEW_DIRECTORY_ADVICE);
        log.resetTo(extent.start());
        return extent.start().position();
    }
}
