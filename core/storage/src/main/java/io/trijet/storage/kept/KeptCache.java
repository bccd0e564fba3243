// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.IndexMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The bounded LRU caches through which kept files are read: open files, queue tables, and single extents.
///
/// A search that is repeated after a cold read finds its earlier probes among the extents. The caches and the list of
/// files count towards the node's index memory. Owned by the shard's lane.
final class KeptCache {
    private static final Tunable MAX_OPEN = new Tunable("KeptCache.MAX_OPEN", 16, 1);
    /// The maximum size of the cached tables. The table in use stays even if it is larger.
    private static final Tunable MAX_TABLE_BYTES = new Tunable("KeptCache.MAX_TABLE_BYTES", 1 << 20, 0);

    private static final Tunable MAX_EXTENTS = new Tunable("KeptCache.MAX_EXTENTS", 4096, 1);
    private static final int EXTENT_BYTES = 128;
    /// How long a table that could not be read is not read again, because each try may take the disk seconds.
    private static final long RETRY_NANOS = Duration.ofMillis(400).toNanos();

    private final Disk disk;
    private final Tuning tuning;
    private final Clock clock;
    private final IndexMemory.Portion memory;
    private final LinkedHashMap<KeptFile, KeptReader> readers = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<KeptFile, KeptTable> tables = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<ExtentKey, KeptExtent> extents = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<KeptFile, Long> failedNanos = new HashMap<>();
    private long tableBytes;
    private long residentBytes;

    private record ExtentKey(KeptFile file, KeptQueue queue) {}

    KeptCache(Disk disk, StorageContext context, IndexMemory memory) {
        this.disk = disk;
        this.tuning = context.tuning();
        this.clock = context.clock();
        this.memory = memory.open();
    }

    /// Returns the file's reader, which may be used until that of another file is requested.
    KeptReader reader(KeptFile file) {
        var reader = readers.get(file);
        if (reader != null) return reader;
        if (openCount() == tuning.get(MAX_OPEN))
            readers.pollFirstEntry().getValue().closeFile();
        reader = new KeptReader(disk, file.name(), file.shape(), file.isArchived(), tuning);
        readers.put(file, reader);
        return reader;
    }

    int openCount() {
        return readers.size();
    }

    KeptTable table(KeptFile file) throws IOException {
        var table = tables.get(file);
        if (table != null) return table;
        table = readTable(file);
        tables.put(file, table);
        tableBytes += table.heapBytes();
        trim();
        return table;
    }

    private KeptTable readTable(KeptFile file) throws IOException {
        var failed = failedNanos.get(file);
        if (failed != null && clock.nanos() - failed < RETRY_NANOS) throw new IOException("its queue table is lost");
        try {
            return reader(file).table();
        } catch (IOException e) {
            failedNanos.put(file, clock.nanos());
            throw e;
        }
    }

    @Nullable
    KeptExtent extent(KeptFile file, KeptQueue queue) {
        return extents.get(new ExtentKey(file, queue));
    }

    void put(KeptFile file, KeptQueue queue, KeptExtent extent) {
        extents.put(new ExtentKey(file, queue), extent);
        trim();
    }

    /// Drops the extents, which depend on the ranges of the files, and records the size of the new list of files.
    void filesChanged(long listBytes) {
        extents.clear();
        residentBytes = listBytes;
        trim();
    }

    private void trim() {
        long halfBytes = memory.allowanceBytes() / 2;
        while (tables.size() > 1 && tableBytes > Math.min(halfBytes, tuning.get(MAX_TABLE_BYTES)))
            tableBytes -= tables.pollFirstEntry().getValue().heapBytes();
        while (extents.size() > Math.min(halfBytes / EXTENT_BYTES, tuning.get(MAX_EXTENTS))) extents.pollFirstEntry();
        memory.set(residentBytes, tableBytes + (long) EXTENT_BYTES * extents.size());
    }

    void forget(KeptFile file) {
        failedNanos.remove(file);
        var reader = readers.remove(file);
        if (reader != null) reader.closeFile();
        var table = tables.remove(file);
        if (table != null) tableBytes -= table.heapBytes();
    }

    void close() {
        readers.values().forEach(KeptReader::closeFile);
        readers.clear();
        memory.close();
    }
}
