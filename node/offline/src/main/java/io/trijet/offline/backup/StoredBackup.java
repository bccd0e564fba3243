// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.broker.backup.BackupManifest;
import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.LogThread;
import io.trijet.broker.backup.Restore;
import io.trijet.broker.node.NodeDirectory;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.config.ConfigException;
import io.trijet.environment.Disk;
import io.trijet.runtime.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A complete backup in a directory, from which new nodes are created. The directory is not modified.
public final class StoredBackup implements AutoCloseable {
    private final Disk disk;
    private final BackupManifest manifest;
    private final LogThread thread = LogThreads.start();

    private StoredBackup(Disk disk, BackupManifest manifest) {
        this.disk = disk;
        this.manifest = manifest;
    }

    public static StoredBackup open(Path directory) throws ConfigException, IOException {
        if (!Files.isDirectory(directory)) throw new ConfigException("directory not found: " + directory);
        var disk = FileDisk.readOnly(directory);
        return new StoredBackup(disk, Restore.manifestOf(disk));
    }

    /// Returns a description with the cluster's name and the time of the backup.
    public String describe() {
        return "backup of cluster " + manifest.cluster() + " from " + manifest.takenAt();
    }

    /// Identifies this backup: equal for its copies, and different for every other backup.
    public String fingerprint() {
        return manifest.fingerprint();
    }

    /// Returns the step that copies this backup into a new node's data directory, `root`, when that directory is
    /// formatted.
    public NodeDirectory.Contents into(NodeConfig config, Disk root) throws ConfigException, IOException {
        try {
            return new Restore(disk, config, root, thread, new ProgressLine(System.err));
        } catch (BackupRejectedException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
