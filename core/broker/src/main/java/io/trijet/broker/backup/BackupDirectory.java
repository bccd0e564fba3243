// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.backup.ClusterSource.Cluster;
import io.trijet.broker.backup.ClusterSource.State;
import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.storage.DamagedLogException;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.DataDirectory.Identity;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StoredValue;
import io.trijet.storage.kept.KeptBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A directory with the backup of one cluster. It is laid out like a node's data directory, so that `trijet log` can
/// read it, but belongs to no node, so that no node can start on it.
///
/// ```
///  VERSION, LOCK      the cluster's identity, and the writer's lock
///  backup.json        the contents of the complete backup (BackupManifest)
///  group-N/log/…      the records
///  group-N/kept/…     messages of topics that are kept longer than the log
///  group-N/state-P    the broker state at position P, if the log does not start at 0
/// ```
final class BackupDirectory {
    private static final String NODE = "(backup)";
    private static final String STATE = "state-";

    /// The advice appended to an error when the directory cannot take further backups.
    static final String NEW_DIRECTORY_ADVICE =
            ": back up to an empty directory, and keep this one until that backup is complete";

    private final Disk root;
    private final Cluster cluster;

    private BackupDirectory(Disk root, Cluster cluster) {
        this.root = root;
        this.cluster = cluster;
    }

    /// Claims the directory for a backup of `cluster`. A directory that holds anything else is rejected and left
    /// unchanged.
    static BackupDirectory claim(Disk root, Cluster cluster) throws BackupRejectedException, IOException {
        var expected = new Identity(cluster.id(), NODE, 0, "backup", cluster.segmentBytes(), cluster.shards());
        var found = identity(root);
        if (found.isEmpty()) {
            if (!root.names().isEmpty())
                throw new BackupRejectedException("the directory contains other files ("
                        + root.names().getFirst() + "): specify an empty directory or that of an earlier backup");
            DataDirectory.format(root, expected);
        } else if (!found.get().node().equals(NODE)) {
            throw new BackupRejectedException("this is the data directory of node "
                    + found.get().node() + ": specify an empty directory or that of an earlier backup");
        } else if (!found.get().clusterId().equals(cluster.id())) {
            throw new BackupRejectedException("this is a backup of another cluster, with id "
                    + found.get().clusterId() + "; the running cluster has id " + cluster.id()
                    + ": specify an empty directory");
        }
        var taken = DataDirectory.take(root, expected, cluster.shards(), "trijet backup");
        if (taken.shards().size() < cluster.shards().size()) DataDirectory.grow(root, taken, cluster.shards());
        nameKeptFiles(root);
        return new BackupDirectory(root, cluster);
    }

    /// Upgrades a manifest from an earlier version by listing its kept files (messages retained beyond the commit
    /// log). The list is taken from the directory, so call this before copying more files into it.
    private static void nameKeptFiles(Disk root) throws IOException {
        var found = readable(root);
        if (found.isEmpty() || found.get().shards().getFirst().kept().isPresent()) return;
        var old = found.get();
        var shards = new ArrayList<BackupManifest.Shard>();
        for (var shard : old.shards())
            shards.add(shard.withKept(KeptBackup.numbersIn(DataDirectory.shard(root, shards.size()))));
        new BackupManifest(old.cluster(), old.clusterId(), old.takenAt(), shards).write(root);
    }

    /// Returns the manifest, or empty if it is missing or corrupt. A corrupt manifest cannot be used for a restore,
    /// and will be replaced.
    private static Optional<BackupManifest> readable(Disk root) {
        try {
            return BackupManifest.read(root);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<Identity> identity(Disk root) throws BackupRejectedException {
        try {
            return DataDirectory.identity(root);
        } catch (IOException e) {
            throw new BackupRejectedException(
                    "this backup cannot be read (" + e.getMessage() + ")" + NEW_DIRECTORY_ADVICE, e);
        }
    }

    String shardName(int number) {
        return cluster.shards().get(number);
    }

    /// Returns true if a complete backup includes this shard, so that discarding its copy would lose data.
    boolean hasComplete(int number) throws IOException {
        return BackupManifest.read(root)
                .filter(manifest -> number < manifest.shards().size())
                .isPresent();
    }

    BlockingLog log(LogThread thread, int number) throws BackupRejectedException, IOException {
        var shard = cluster.shards().get(number);
        var usual = StorageConfig.withSegments(cluster.segmentBytes());
        // No preallocation: append latency does not matter here, and the disk may be small.
        var config = new StorageConfig(
                cluster.segmentBytes(), usual.maxRecordBytes(), usual.batchBytes(), 0, usual.markInterval(), false);
        try {
            return BlockingLog.open(
                    thread, DataDirectory.shard(root, number), new LogIdentity(cluster.id(), shard), config);
        } catch (IOException e) {
            if (!(e.getCause() instanceof DamagedLogException damage)) throw e;
            throw new BackupRejectedException(
                    "this backup of " + shard + " is corrupt from position " + damage.position() + " on"
                            + NEW_DIRECTORY_ADVICE,
                    e);
        }
    }

    /// Opens the backup of the messages that a shard retains beyond its commit log.
    KeptBackup kept(int number) throws BackupRejectedException, IOException {
        var named = readable(root)
                .filter(manifest -> number < manifest.shards().size())
                .flatMap(manifest -> manifest.shards().get(number).kept());
        try {
            return KeptBackup.open(DataDirectory.shard(root, number), named.orElse(List.of()));
        } catch (KeptBackup.DamagedFileException e) {
            throw new BackupRejectedException(
                    "this backup of " + shardName(number) + " is corrupt (" + e.getMessage() + ")"
                            + NEW_DIRECTORY_ADVICE,
                    e);
        }
    }

    /// Writes a shard's state durably. The state becomes part of the backup once a manifest refers to it.
    void save(int shard, State state) throws IOException {
        if (!root.hasRoom(DiskPurpose.RESCUE, 2 * state.bytes().byteSize())) throw BlockingLog.diskIsFull();
        new StoredValue(DataDirectory.shard(root, shard), STATE + state.position()).write(List.of(state.bytes()));
    }

    static State state(Disk root, int shard, long position) throws IOException {
        var bytes = new StoredValue(DataDirectory.shard(root, shard), STATE + position)
                .readLarge()
                .orElseThrow(() -> new IOException("the backup lacks file group-" + shard + "/" + STATE + position));
        return new State(position, bytes);
    }

    /// Completes the backup by writing its manifest, and deletes the files that only the previous backup needed.
    void complete(BackupManifest manifest, LogThread thread) throws BackupRejectedException, IOException {
        manifest.write(root);
        for (int number = 0; number < manifest.shards().size(); number++) {
            var shard = manifest.shards().get(number);
            var disk = DataDirectory.shard(root, number);
            var state = shard.state().isPresent() ? STATE + shard.state().getAsLong() : "";
            for (var name : disk.names()) if (name.startsWith(STATE) && !name.equals(state)) disk.delete(name);
            KeptBackup.deleteAllBut(disk, shard.kept().orElseThrow());
            if (shard.state().isEmpty()) continue;
            try (var log = log(thread, number)) {
                log.deleteBelow(Math.min(shard.start(), shard.state().getAsLong()));
            }
        }
    }
}
