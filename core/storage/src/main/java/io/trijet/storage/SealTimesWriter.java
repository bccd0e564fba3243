// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Saves the log's history in the background when only seal times are new. Recovery does not need them, so nothing
/// waits for these fsyncs.
///
/// A copy is fsynced under a temporary name and then renamed. It is discarded if the history was saved meanwhile,
/// because it would replace a newer version. Owned by the log's lane.
final class SealTimesWriter {
    private static final String TEMPORARY = "next-" + LogHistory.NAME;

    private final StorageContext context;
    private final LogHistory history;
    private final Consumer<IOException> failed;
    /// The copy that is being fsynced; null if there is none.
    private @Nullable DiskFile copy;

    SealTimesWriter(StorageContext context, LogHistory history, Consumer<IOException> failed) {
        this.context = context;
        this.history = history;
        this.failed = failed;
    }

    /// Returns true if there are seal times to save, and no save is in progress.
    boolean isDue() {
        return copy == null && history.hasNewSealTimes();
    }

    void start() throws IOException {
        // A crash may have left a copy behind.
        discard();
        var file = context.disk().create(TEMPORARY, 0);
        copy = file;
        file.write(0, StoredValue.encode(history.encode()));
        var version = history.version();
        file.fsync(context.lane(), Fsynced.then(() -> commit(version), failed));
    }

    private void commit(LogHistory.Version version) throws IOException {
        if (version.saveCount() == history.version().saveCount()) {
            context.disk().rename(TEMPORARY, LogHistory.NAME);
            context.disk().fsyncNames(context.lane(), Fsynced.then(() -> {}, failed));
            history.sealTimesSaved(version);
        }
        discard();
    }

    private void discard() throws IOException {
        if (copy != null) copy.close();
        copy = null;
        CachedReads.blockingStep(() -> context.disk().delete(TEMPORARY));
    }

    void close() throws IOException {
        if (copy != null) discard();
    }
}
