// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.backup.BlockingLog.NewRecord;
import io.trijet.broker.node.NodeDirectory;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import io.trijet.protocol.HeapBytes;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.log.ShardIndexes;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.LogInspection;
import io.trijet.storage.LogInspection.Entry;
import io.trijet.storage.LogPoint;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptBackup;
import io.trijet.storage.kept.KeptRestore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Writes a backup into the data directory of a node that is being formatted for another cluster.
///
/// Each record keeps its position, so queue offsets and all other references to positions stay valid. The records get a
/// new checksum chain, seeded with the new cluster's id, so a node of the old cluster can never continue this log.
/// Every checksum in the backup is verified along the way.
public final class Restore implements NodeDirectory.Contents {
    /// The number of bytes to append in one batch.
    private static final Tunable BATCH_BYTES = new Tunable("Restore.BATCH_BYTES", 1 << 20, 1);

    private final Disk backup;
    private final BackupManifest manifest;
    private final long segmentBytes;
    private final NodeConfig config;
    private final Disk root;
    private final LogThread thread;
    private final BackupProgress progress;

    /// Prepares a restore into `root`, the data directory of the node that `config` describes.
    public Restore(Disk backup, NodeConfig config, Disk root, LogThread thread, BackupProgress progress)
            throws BackupRejectedException, IOException {
        this.backup = backup;
        this.manifest = manifestOf(backup);
        this.config = config;
        this.root = root;
        this.thread = thread;
        this.progress = progress;
        segmentBytes = DataDirectory.identity(backup).orElseThrow().segmentBytes();
        var shards = manifest.shards().stream().map(BackupManifest.Shard::name).toList();
        if (!shards.equals(config.shards()))
            throw new BackupRejectedException(
                    "the backup has the broker names " + String.join(",", shards) + ", but the configuration has "
                            + String.join(",", config.shards()) + ": set groups = " + String.join(",", shards));
        if (segmentBytes != config.settings().storage().segmentBytes())
            throw new BackupRejectedException(
                    "the backup was taken with segment-size = " + segmentBytes + ", but the configuration has "
                            + config.settings().storage().segmentBytes() + ": set it to the backup's value");
    }

    /// Returns the manifest of the directory's complete backup, without modifying the directory.
    public static BackupManifest manifestOf(Disk backup) throws IOException {
        return BackupManifest.read(backup)
                .orElseThrow(() -> new IOException("the directory has no complete backup:"
                        + " run 'trijet backup' to create one or to resume an interrupted one"));
    }

    @Override
    public void write() throws IOException {
        var members = config.memberIds();
        for (int number = 0; number < manifest.shards().size(); number++) {
            var shard = manifest.shards().get(number);
            var disk = DataDirectory.shard(root, number);
            long start = writeLog(number, shard, disk);
            writeKept(number, shard, start, disk);
            if (shard.state().isPresent()) writeState(number, shard.state().getAsLong(), start, disk);
            else clearState(disk);
            ReplicationFactory.beginAt(disk.directory("replication"), members, shard.term(), shard.end());
        }
    }

    /// Restores a shard's log and returns its start position.
    private long writeLog(int number, BackupManifest.Shard shard, Disk disk) throws IOException {
        var identity = new LogIdentity(config.clusterId(), shard.name());
        try (var log =
                BlockingLog.open(thread, disk, identity, config.settings().storage())) {
            var copier = new LogCopier(shard, identity, log);
            var report = LogInspection.walk(DataDirectory.shard(backup, number), segmentBytes, copier);
            if (!copier.hasBegun) copier.begin(report.start());
            copier.flush();
            log.fsync();
            if (log.last().position() < shard.end())
                throw new IOException("the backup of " + shard.name() + " is corrupt at position "
                        + log.last().position()
                        + report.damage()
                                .map(fault -> ", in file " + fault.file() + ": " + fault.why())
                                .orElse("") + ": use another backup");
            return log.startPoint().position();
        }
    }

    private void writeKept(int number, BackupManifest.Shard shard, long start, Disk disk) throws IOException {
        var source = DataDirectory.shard(backup, number);
        var files = shard.kept().isPresent() ? shard.kept().get() : KeptBackup.numbersIn(source);
        try {
            var kept = new KeptRestore(source, disk, MessageKeys::read, thread.tuning());
            kept.write(files, start, shard.end());
            if (kept.needsArchive())
                progress.note("the oldest messages of " + shard.name()
                        + " are in the archive only: set 'archive' as in the old cluster to read them");
        } catch (KeptBackup.DamagedFileException e) {
            throw new IOException(
                    "the backup of " + shard.name() + " is corrupt (" + e.getMessage() + "): use another backup", e);
        }
    }

    /// Restores the broker's state, and the next offsets of the queues whose messages have been deleted.
    private void writeState(int number, long position, long start, Disk disk) throws IOException {
        var state = BackupDirectory.state(backup, number, position).bytes();
        thread.call(() -> {
            var context = thread.context(disk);
            try (var indexes = ShardIndexes.openOffline(context, LogThread::fail)) {
                indexes.restart(start, StateSnapshot.restoreStorage(state));
            }
            Checkpoints.open(context, LogThread::fail).replaceAll(position, state);
            return position;
        });
    }

    /// Deletes the indexes and checkpoints that an interrupted restore of another backup may have left.
    private void clearState(Disk disk) throws IOException {
        thread.truncateIndexes(disk, 0);
        thread.call(() -> {
            Checkpoints.open(thread.context(disk), LogThread::fail).clear();
            return disk;
        });
    }

    /// Appends the backup's records to the new log, up to the end that the manifest lists.
    private final class LogCopier implements LogInspection.Visitor {
        private final BackupManifest.Shard shard;
        private final LogIdentity identity;
        private final BlockingLog log;
        private final List<NewRecord> waiting = new ArrayList<>();
        private long waitingBytes;
        private long waitingEnd;
        private boolean hasBegun;

        LogCopier(BackupManifest.Shard shard, LogIdentity identity, BlockingLog log) {
            this.shard = shard;
            this.identity = identity;
            this.log = log;
        }

        /// Resets the log to `start`, discarding any records of an earlier attempt.
        void begin(LogPoint start) throws IOException {
            hasBegun = true;
            waitingEnd = start.position();
            log.resetTo(
                    start.position() == 0
                            ? identity.origin()
                            : new LogPoint(start.term(), start.position(), identity.chainSeed()));
            progress.copyStarted(shard.name(), start.position(), shard.end());
        }

        @Override
        public void record(Entry entry, LogInspection.Payload payload) throws IOException {
            if (entry.position() >= shard.end()) return;
            if (!hasBegun) begin(new LogPoint(entry.term(), entry.position(), 0));
            var copy = HeapBytes.copyOf(payload.bytes());
            waiting.add(new NewRecord(entry.kind(), entry.term(), copy));
            waitingBytes += entry.bytes();
            waitingEnd = entry.position() + entry.bytes();
            if (waitingBytes >= thread.tuning().get(BATCH_BYTES)) flush();
        }

        void flush() throws IOException {
            long end = log.append(waiting);
            if (end != waitingEnd)
                throw new IOException("the records of " + shard.name() + " end at " + end + ", expected " + waitingEnd);
            waiting.clear();
            waitingBytes = 0;
            progress.at(end);
        }
    }
}
