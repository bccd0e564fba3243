// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.Disk;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;

/// Copies what a backup directory lacks from a running cluster, shard by shard, and then marks the backup complete.
///
/// The first shard is copied last: it holds the topics, so the topic of every message in the other shards is included.
/// A run may be interrupted at any moment: the next one resumes the copy, and the last complete backup stays intact.
public final class BackupRun {
    private final ClusterSource source;
    private final Disk root;
    private final LogThread thread;
    private final BackupProgress progress;

    /// Creates a run that writes to the backup directory `root`.
    public BackupRun(ClusterSource source, Disk root, LogThread thread, BackupProgress progress) {
        this.source = source;
        this.root = root;
        this.thread = thread;
        this.progress = progress;
    }

    /// Runs the backup and returns its manifest. After an `IOException`, the next run resumes where this one
    /// stopped.
    public BackupManifest run(Instant now) throws BackupRejectedException, IOException {
        var cluster = source.cluster();
        var directory = BackupDirectory.claim(root, cluster);
        var copied = new ArrayList<BackupManifest.Shard>();
        for (int number = cluster.shards().size() - 1; number >= 0; number--) {
            try (var log = directory.log(thread, number)) {
                copied.addFirst(new ShardBackup(source, directory, number, log, progress).copy());
            }
        }
        // The node that responded first may have been lagging; the one that reported the first shard's end is
        // current.
        var shards = source.cluster().shards();
        if (shards.size() > copied.size())
            throw new IOException("the cluster has a new broker name: " + shards.getLast());
        var manifest = new BackupManifest(cluster.name(), cluster.id(), now.toString(), copied);
        directory.complete(manifest, thread);
        return manifest;
    }
}
