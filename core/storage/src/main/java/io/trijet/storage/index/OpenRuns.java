// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Limits the file descriptors of one index, by closing its least recently read files. Owned by the shard's lane.
final class OpenRuns {
    private static final Tunable MAX_OPEN = new Tunable("OpenRuns.MAX_OPEN", 48, 1);

    private final Disk disk;
    private final int maxOpen;
    private final SequencedSet<RunFile> byUse = new LinkedHashSet<>();

    OpenRuns(Disk disk, Tuning tuning) {
        this.disk = disk;
        maxOpen = tuning.get(MAX_OPEN);
    }

    /// Opens a file again. Throws `IOException`, which readers treat as damage, only if the file is missing: a lack
    /// of file descriptors is no reason to rebuild an index.
    DiskFile reopen(RunFile run) throws IOException {
        try {
            return disk.open(run.name());
        } catch (IOException e) {
            if (!disk.exists(run.name())) throw e;
            throw new UncheckedIOException("index file " + run.name() + " cannot be opened", e);
        }
    }

    void used(RunFile run) throws IOException {
        byUse.addLast(run);
        if (byUse.size() > maxOpen) byUse.removeFirst().releaseDescriptor();
    }

    void closed(RunFile run) {
        byUse.remove(run);
    }
}
