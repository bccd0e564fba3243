// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An index whose readers need every entry, so that damage must be repaired and cannot be skipped.
abstract class RepairableIndex extends RunIndex {
    private static final Logger LOG = LoggerFactory.getLogger(RepairableIndex.class);

    /// Null until the shard has started, and in offline commands.
    @Nullable
    IndexRepair repair;

    RepairableIndex(
            RunFiles files, IndexConfig config, IndexMemory memory, int entryBytes, Consumer<IOException> failed) {
        super(files, config, memory, entryBytes, failed);
    }

    /// Records durably that the next opening of the index must repair or drop the file.
    abstract void leaveToNextStart(DamagedRunException damage) throws IOException;

    /// Drops the file and all newer entries, so that `position` is at or below its start. Blocks.
    abstract void dropFrom(RunFile damaged) throws IOException;

    /// Called when the damaged entries of a file have been rewritten.
    void repaired(RunFile run) {
        merger.repaired(run);
    }

    /// Ends a read that has met damage. An attempt is aborted like a cold read, and so repeated after the repair.
    /// Any other read cannot wait: it must throw the result, and the index must be opened again.
    final IOException abortRead(DamagedRunException damage) throws IOException {
        if (repair != null && CachedReads.mode() == CachedReads.Mode.ABORT) throw repair.miss(damage);
        context.meter().add(StorageMetric.INDEX_DAMAGE_FOUND, 1);
        LOG.error("{}; it is rebuilt from the log when the index is next opened", damage.getMessage());
        CachedReads.blockingStep(() -> {
            merger.abort();
            leaveToNextStart(damage);
        });
        return damage;
    }
}
