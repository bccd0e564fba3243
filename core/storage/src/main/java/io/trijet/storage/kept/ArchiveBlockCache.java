// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.Tunable;
import io.trijet.storage.CommitLog;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An LRU cache of recently read blocks of archived files, in one file on disk. Owned by the shard's lane, which never
/// blocks: a missing block is fetched asynchronously.
///
/// After an object could not be read, it is not requested again for a while, to avoid a tight retry loop.
final class ArchiveBlockCache {
    /// The number of blocks to read ahead of the last requested one, since archives are usually read sequentially.
    static final Tunable AHEAD = new Tunable("ArchiveBlockCache.AHEAD", 4, 0);

    /// The name of the cache file. A file that exists at startup was left by the previous process.
    static final String NAME = "fetched";

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveBlockCache.class);
    private static final Tunable MAX_BLOCK_BYTES = new Tunable("ArchiveBlockCache.MAX_BLOCK_BYTES", 1 << 20, 2048);
    private static final Tunable MAX_BLOCKS = new Tunable("ArchiveBlockCache.MAX_BLOCKS", 256, 16);
    private static final Tunable MAX_UNDER_WAY = new Tunable("ArchiveBlockCache.MAX_UNDER_WAY", 8, 1);
    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();
    private static final String NO_SPACE = "not enough disk space to cache it";

    private final StorageContext context;
    private final ObjectStorage archive;
    private final CommitLog log;
    private final KeptMessages kept;
    private final int blockBytes;
    private final Consumer<String> whenReported;
    /// The slot of each cached block in the file, least recently used first.
    private final Map<Block, Integer> slots = new LinkedHashMap<>(16, 0.75f, true);
    /// The slots that were freed because their blocks were corrupt.
    private final ArrayDeque<Integer> free = new ArrayDeque<>();

    private int slotCount;
    /// True if a full disk kept the file from growing when it last needed to.
    private boolean isDiskFull;
    private final Set<Block> inFlight = new HashSet<>();
    /// The names of the archive objects whose download was postponed because too many downloads were in flight.
    private final Set<String> deferred = new HashSet<>();

    /// The recently failed objects, in the order in which their backoffs end.
    private final SequencedMap<String, Rejection> rejections = new LinkedHashMap<>();
    /// The cache file; null until the first fetch completes.
    private @Nullable DiskFile file;

    private record Block(String object, long number) {}

    /// A failed read of an object: the reason, and the end of the backoff.
    record Rejection(String message, long untilNanos) {}

    /// A requested byte range of an object. Read-ahead stops at `end`.
    record ObjectRange(String object, long position, long bytes, long end) {}

    /// Creates an empty cache. `whenReported` receives the name of an object when one of its blocks has arrived, or
    /// cannot be fetched for now.
    ArchiveBlockCache(
            StorageContext context,
            ObjectStorage archive,
            CommitLog log,
            KeptMessages kept,
            long segmentBytes,
            Consumer<String> whenReported) {
        this.context = context.withOwnScope();
        this.archive = archive;
        this.log = log;
        this.kept = kept;
        // Archived files are at most about as large as a segment, and each takes at least one block of the
        // cache.
        this.blockBytes = (int) Math.min(context.tuned(MAX_BLOCK_BYTES), segmentBytes / 4);
        this.whenReported = whenReported;
    }

    /// Returns the error of the object's last read if the object is still in its retry backoff, and otherwise
    /// empty.
    Optional<Rejection> rejection(String object) {
        while (!rejections.isEmpty()
                && context.clock().nanos() - rejections.firstEntry().getValue().untilNanos >= 0)
            rejections.pollFirstEntry();
        return Optional.ofNullable(rejections.get(object));
    }

    /// Returns the requested bytes if all are cached. Starts fetching any missing blocks and the read-ahead blocks.
    Optional<MemorySegment> read(ObjectRange wanted) throws IOException {
        long first = wanted.position / blockBytes;
        long last = (wanted.position + wanted.bytes - 1) / blockBytes;
        // Blocks beyond the capacity would evict the requested ones, which would then be refetched forever.
        long capacity =
                isDiskFull && !log.hasRoom(DiskPurpose.COPY, blockBytes) ? slotCount : context.tuned(MAX_BLOCKS);
        if (last - first >= capacity) {
            if (rejection(wanted.object).isEmpty()) reject(wanted.object, NO_SPACE);
            return Optional.empty();
        }
        boolean isCached = true;
        for (long number = first; number <= last; number++) isCached &= fetch(wanted, number);
        long lastAhead = Math.min(last + context.tuned(AHEAD), first + capacity - 1);
        for (long number = last + 1; number <= lastAhead && number * blockBytes < wanted.end; number++)
            fetch(wanted, number);
        return isCached ? Optional.of(copy(wanted)) : Optional.empty();
    }

    private MemorySegment copy(ObjectRange wanted) throws IOException {
        var source = file;
        if (source == null) throw new IOException("no block has been fetched");
        var bytes = MemorySegment.ofArray(new byte[Math.toIntExact(wanted.bytes)]);
        for (long at = 0; at < wanted.bytes; ) {
            long position = wanted.position + at;
            long inBlock = position % blockBytes;
            long size = Math.min(wanted.bytes - at, blockBytes - inBlock);
            var slot = slots.get(new Block(wanted.object, position / blockBytes));
            if (slot == null) throw new IOException("a block was evicted");
            source.read((long) slot * blockBytes + inBlock, bytes.asSlice(at, size));
            at += size;
        }
        return bytes;
    }

    /// Returns true if the block is cached. Otherwise starts fetching it, if possible.
    private boolean fetch(ObjectRange wanted, long number) {
        var block = new Block(wanted.object, number);
        if (slots.get(block) != null) return true;
        if (inFlight.contains(block) || rejection(wanted.object).isPresent()) return false;
        if (inFlight.size() >= context.tuned(MAX_UNDER_WAY)) {
            deferred.add(wanted.object);
            return false;
        }
        inFlight.add(block);
        long position = number * blockBytes;
        int bytes = (int) Math.min(blockBytes, wanted.end - position);
        archive.get(wanted.object, position, bytes, context.lane(), new ObjectStorage.Callback<>() {
            @Override
            public void completed(MemorySegment result) {
                inFlight.remove(block);
                if (result.byteSize() == bytes) take(block, result);
                else reject(block.object, "it ends prematurely at " + (position + result.byteSize()));
                notifyDeferred();
            }

            @Override
            public void failed(IOException why) {
                inFlight.remove(block);
                reject(block.object, String.valueOf(why.getMessage()));
                notifyDeferred();
            }
        });
        return false;
    }

    /// Notifies the readers of deferred fetches that another fetch can start.
    private void notifyDeferred() {
        var all = List.copyOf(deferred);
        deferred.clear();
        all.forEach(whenReported);
    }

    private void take(Block block, MemorySegment bytes) {
        assert bytes.byteSize() <= blockBytes : bytes.byteSize() + " bytes exceed a slot of " + blockBytes;
        try {
            int slot = allocateSlot();
            if (slot < 0) {
                reject(block.object, NO_SPACE);
                return;
            }
            var target = file;
            if (target == null) file = target = kept.disk().create(NAME, 0);
            target.write((long) slot * blockBytes, bytes);
            slots.put(block, slot);
            context.meter().add(StorageMetric.ARCHIVE_BYTES_FETCHED, bytes.byteSize());
            whenReported.accept(block.object);
        } catch (IOException e) {
            discardBlocks();
            reject(block.object, "cannot cache it on disk: " + e.getMessage());
        }
    }

    /// Allocates a slot for one block, evicting the least recently used block if necessary. Returns -1 if no slot
    /// is available.
    private int allocateSlot() throws IOException {
        if (!free.isEmpty()) return free.removeFirst();
        if (slotCount < context.tuned(MAX_BLOCKS)) {
            isDiskFull = !log.hasRoom(DiskPurpose.COPY, blockBytes);
            if (!isDiskFull) return slotCount++;
        }
        var oldest = slots.entrySet().iterator();
        if (!oldest.hasNext()) return -1;
        int slot = oldest.next().getValue();
        oldest.remove();
        return slot;
    }

    /// Records a read failure and starts a backoff, during which the object is not requested.
    void reject(String object, String why) {
        context.meter().add(StorageMetric.ARCHIVE_READS_FAILED, 1);
        LOG.error("archived messages cannot be read object={} why={}", object, why);
        rejections.putLast(object, new Rejection(why, context.clock().nanos() + BACKOFF_NANOS));
        whenReported.accept(object);
    }

    /// Evicts all blocks of an object that turned out to be corrupt, and starts a backoff.
    void drop(String object, String why) {
        slots.entrySet().removeIf(known -> {
            boolean isOfIt = known.getKey().object.equals(object);
            if (isOfIt) free.add(known.getValue());
            return isOfIt;
        });
        reject(object, why);
    }

    /// Discards the cache and abandons the fetches in flight, without notifying their readers.
    void close() {
        context.lane().close();
        discardBlocks();
    }

    /// Deletes the file. Fetches in progress continue into a new one, because readers are waiting for them.
    void discardBlocks() {
        slots.clear();
        free.clear();
        slotCount = 0;
        var open = file;
        file = null;
        if (open == null) return;
        try {
            open.close();
            // A failed read leads here from within its attempt, which must not abort the renaming.
            CachedReads.blockingStep(() -> kept.directory().discard(NAME));
        } catch (IOException e) {
            LOG.warn("closing the archive cache file failed why={}", e.toString());
        }
    }
}
