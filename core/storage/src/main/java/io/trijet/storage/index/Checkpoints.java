// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Tuning;
import io.trijet.storage.FinalFsync;
import io.trijet.storage.Spool;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stored checkpoints: the broker's state at a position of the log. A restart or a new replica needs the newest one and
/// the log from there on.
///
/// Owned by the shard's lane. The two newest are kept: if one is damaged, the other and a little more of the log are
/// enough. Incomplete ones are ignored.
///
/// ```
///  0      4     8          16         24
///  ├ mark ┼ crc ┼ sequence ┼ position ┼ state … ┤
/// ```
public final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final String DIRECTORY = "checkpoints";
    private static final int MAGIC = 0x54524A43;
    private static final int CRC = 4;
    private static final int SEQUENCE = 8;
    private static final int POSITION = 16;
    private static final int HEADER_BYTES = 24;
    private static final int KEPT = 2;

    /// The broker's state after every record below `position` was applied.
    public record Checkpoint(long position, MemorySegment state) {}

    private final StorageContext context;
    private final Disk disk;
    private final Consumer<IOException> failed;
    // Positions of the durable checkpoints by sequence.
    private final TreeMap<Long, Long> durable = new TreeMap<>();
    /// The files of older checkpoints that are being deleted in the background.
    private final Set<String> obsolete = new TreeSet<>();

    private long sequence;
    private boolean saving;
    private long truncatedAt = Long.MAX_VALUE;

    private Checkpoints(StorageContext context, Disk disk, Consumer<IOException> failed) {
        this.context = context;
        this.disk = disk;
        this.failed = failed;
    }

    /// Finds the checkpoints on the disk. `failed` is called once if the disk fails: the node must then stop.
    public static Checkpoints open(StorageContext context, Consumer<IOException> failed) throws IOException {
        var checkpoints = new Checkpoints(context, context.disk().directory(DIRECTORY), failed);
        checkpoints.openAll();
        return checkpoints;
    }

    private void openAll() throws IOException {
        for (var name : RunFile.namesIn(disk)) {
            sequence = Math.max(sequence, Long.parseLong(name));
            var content = read(disk, name, context.tuning());
            if (content.isPresent()) {
                rewrite(name, content.get());
                durable.put(Long.parseLong(name), content.get().get(RunFile.LONG, POSITION));
                continue;
            }
            context.meter().add(StorageMetric.CHECKPOINTS_IGNORED, 1);
            LOG.warn("incomplete checkpoint ignored file={}/{}", DIRECTORY, name);
            disk.delete(name);
        }
        while (durable.size() > KEPT)
            disk.delete(RunFile.name(durable.pollFirstEntry().getKey()));
        disk.fsyncNames();
    }

    /// Returns the content of a checkpoint file, or empty if it is incomplete or unreadable.
    private static Optional<MemorySegment> read(Disk disk, String name, Tuning tuning) {
        try {
            return Optional.of(Spool.contentOf(disk, name, tuning)).filter(content -> isSound(content, name));
        } catch (IOException e) {
            LOG.warn("checkpoint cannot be read file={}/{} why={}", DIRECTORY, name, e.toString());
            return Optional.empty();
        }
    }

    /// Writes the file's content again and fsyncs it, because the previous process may have left it only in the
    /// page cache. An fsync alone is not enough: after a failed fsync, the kernel marks unwritten pages as clean.
    private void rewrite(String name, MemorySegment content) throws IOException {
        try (var file = disk.open(name)) {
            int pieceBytes = context.tuned(Spool.MAX_HEAP_BYTES);
            // Copy each chunk first, because `content` may be a mapping of this same file.
            for (long at = 0; at < content.byteSize(); at += pieceBytes) {
                var piece = content.asSlice(at, Math.min(pieceBytes, content.byteSize() - at));
                file.write(at, MemorySegment.ofArray(piece.toArray(ValueLayout.JAVA_BYTE)));
            }
            file.fsync();
        }
    }

    /// Deletes all but the newest checkpoints, without an fsync. If a file reappears after a power failure, the
    /// next startup deletes it again.
    private void deleteOld() {
        while (durable.size() > KEPT) {
            var name = RunFile.name(durable.pollFirstEntry().getKey());
            obsolete.add(name);
            disk.delete(name, context.lane(), () -> obsolete.remove(name), failed);
        }
    }

    /// Durably deletes checkpoints that are no longer valid. It also completes the deletions in the background,
    /// because after a crash one of those files would otherwise be the newest.
    private void deleteNow(Collection<Long> numbers) throws IOException {
        if (!numbers.isEmpty())
            CachedReads.blockingStep(() -> {
                for (var name : obsolete) disk.delete(name);
                for (long number : numbers) disk.delete(RunFile.name(number));
            });
        numbers.forEach(durable::remove);
        disk.fsyncNames();
    }

    private static boolean isSound(MemorySegment content, String name) {
        return content.byteSize() >= HEADER_BYTES
                && content.get(RunFile.INT, 0) == MAGIC
                && content.get(RunFile.INT, CRC) == RunFile.checksum(content.asSlice(SEQUENCE))
                && name.equals(RunFile.name(content.get(RunFile.LONG, SEQUENCE)));
    }

    /// Returns the newest intact checkpoint.
    public Optional<Checkpoint> latest() {
        for (long each : durable.descendingKeySet()) {
            String name = RunFile.name(each);
            var content = read(disk, name, context.tuning());
            if (content.isPresent())
                return content.map(
                        found -> new Checkpoint(found.get(RunFile.LONG, POSITION), found.asSlice(HEADER_BYTES)));
            context.meter().add(StorageMetric.CHECKPOINTS_IGNORED, 1);
            LOG.warn("damaged checkpoint ignored file={}/{}", DIRECTORY, name);
        }
        return Optional.empty();
    }

    /// Returns the state of the newest intact checkpoint in a shard's directory, without modifying the directory.
    public static Optional<MemorySegment> latestIn(Disk shard) throws IOException {
        if (!shard.hasDirectory(DIRECTORY)) return Optional.empty();
        var disk = shard.directory(DIRECTORY);
        return RunFile.namesIn(disk).reversed().stream()
                .flatMap(name -> read(disk, name, Tuning.STANDARD).stream())
                .findFirst()
                .map(content -> content.asSlice(HEADER_BYTES));
    }

    /// Returns the position of the oldest retained checkpoint, or 0 if there is none. The log is still needed from
    /// that position on.
    public long durablePosition() {
        return durable.isEmpty() ? 0 : durable.firstEntry().getValue();
    }

    /// Writes a checkpoint and fsyncs it in the background, then runs `whenDurable` on the shard's thread.
    ///
    /// Returns false and does nothing if another checkpoint is in progress or the disk is nearly full. Skipping is
    /// safe, because the state can be rebuilt from the log.
    public boolean save(long position, MemorySegment state, Runnable whenDurable) throws IOException {
        if (saving || skipIfDiskFull(state.byteSize())) return false;
        long number = ++sequence;
        var file = create(number, position, state);
        saving = true;
        truncatedAt = Long.MAX_VALUE;
        var named = Fsynced.then(() -> onDurable(number, position, whenDurable), failed);
        FinalFsync.start(context.lane(), file, () -> disk.fsyncNames(context.lane(), named), failed);
        return true;
    }

    /// Creates a spool (a buffer that spills to a temporary file) into which a checkpoint's state can be encoded.
    public Spool newSpool() {
        return new Spool(context.disk(), context.tuning());
    }

    /// Returns true, and counts a skipped checkpoint, if the disk has no room for a state of this size.
    public boolean skipIfDiskFull(long stateBytes) throws IOException {
        if (disk.hasRoom(DiskPurpose.INDEX, HEADER_BYTES + stateBytes)) return false;
        context.meter().add(StorageMetric.CHECKPOINTS_PUT_OFF, 1);
        return true;
    }

    private DiskFile create(long number, long position, MemorySegment state) throws IOException {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        header.set(RunFile.INT, 0, MAGIC);
        header.set(RunFile.LONG, SEQUENCE, number);
        header.set(RunFile.LONG, POSITION, position);
        header.set(RunFile.INT, CRC, checksum(header, state));
        var file = disk.create(RunFile.name(number), HEADER_BYTES + state.byteSize());
        file.write(0, header);
        file.write(HEADER_BYTES, state);
        return file;
    }

    private static int checksum(MemorySegment header, MemorySegment state) {
        var crc = new CRC32C();
        crc.update(header.asSlice(SEQUENCE).asByteBuffer());
        crc.update(state.asByteBuffer());
        return (int) crc.getValue();
    }

    private void onDurable(long number, long position, Runnable whenDurable) throws IOException {
        assert saving : "checkpoint " + number + " at " + position + " completed twice";
        saving = false;
        if (position > truncatedAt) {
            deleteNow(List.of(number));
            return;
        }
        durable.put(number, position);
        deleteOld();
        whenDurable.run();
    }

    /// Deletes the checkpoints above `position`, where the log was truncated.
    public void truncateAfter(long position) throws IOException {
        truncatedAt = Math.min(truncatedAt, position);
        deleteNow(durable.entrySet().stream()
                .filter(each -> each.getValue() > position)
                .map(Map.Entry::getKey)
                .toList());
    }

    /// Replaces all checkpoints with the given one, for a replica that installs a snapshot. Blocks; durable on
    /// return.
    public void replaceAll(long position, MemorySegment state) throws IOException {
        truncatedAt = -1;
        long number = ++sequence;
        try (var file = create(number, position, state)) {
            file.fsync();
        }
        disk.fsyncNames();
        deleteNow(List.copyOf(durable.keySet()));
        durable.put(number, position);
    }

    /// Deletes every checkpoint.
    public void clear() throws IOException {
        truncateAfter(-1);
    }
}
