// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files in `diverged/` with log tails that had to be truncated, so that no log data is lost without a trace.
///
/// One file per truncation, named by the truncation position and a number. The node itself never reads them.
///
/// ```
///  0      4     8          16       24          32        40      44            48
///  ├ mark ┼ crc ┼ position ┼ length ┼ term bef. ┼ wall ms ┼ chain ┼ content crc ┼ content …
/// ```
final class DivergedTails {
    static final String DIRECTORY = "diverged";
    /// The prefix of a file that is still being written.
    static final String TEMPORARY = "copying";

    private static final Logger LOG = LoggerFactory.getLogger(DivergedTails.class);
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int MAGIC = 0x54524A44;
    private static final int CRC = 4;
    private static final int POSITION = 8;
    private static final int LENGTH = 16;
    private static final int TERM = 24;
    private static final int WALL = 32;
    private static final int CHAIN = 40;
    private static final int CONTENT_CRC = 44;
    static final int HEADER_BYTES = 48;

    /// A saved tail with the size of its file.
    record TailFile(LogInspection.Kept tail, long bytes) {
        String name() {
            return tail.file();
        }
    }

    private DivergedTails() {}

    /// Copies `[point.position, end)` to `diverged/`, and deletes the oldest files while `limits` are exceeded.
    /// Blocks, so only recovery uses it; durable on return.
    static void keep(StorageContext context, DivergedLimits limits, SegmentFiles source, LogPoint point, long end)
            throws IOException {
        var disk = context.disk().directory(DIRECTORY);
        try (var copy = new TailCopy(context, disk, source, point.position(), end)) {
            var newest = copy.commit(point);
            for (var file : excess(examineAll(disk), limits, newest)) {
                reportDeletion(context, limits, file);
                disk.delete(file.name());
            }
        }
        disk.fsyncNames();
    }

    /// Deletes the copies that an earlier process did not finish. Blocks.
    static void deleteTemporary(Disk shard) throws IOException {
        if (!shard.hasDirectory(DIRECTORY)) return;
        var disk = shard.directory(DIRECTORY);
        for (var name : disk.names()) if (name.startsWith(TEMPORARY)) disk.delete(name);
    }

    /// Returns the files to delete so that `limits` are met, oldest first, but never the one named `newest`.
    static List<TailFile> excess(List<TailFile> files, DivergedLimits limits, String newest) {
        var oldestFirst = files.stream()
                .filter(file -> !file.name().equals(newest))
                .sorted(Comparator.comparingLong((TailFile file) -> file.tail().wallMillis())
                        .thenComparing(TailFile::name))
                .toList();
        long bytes = files.stream().mapToLong(TailFile::bytes).sum();
        int count = 0;
        while (count < oldestFirst.size() && (bytes > limits.bytes() || files.size() - count > limits.count()))
            bytes -= oldestFirst.get(count++).bytes();
        return oldestFirst.subList(0, count);
    }

    static void reportDeletion(StorageContext context, DivergedLimits limits, TailFile file) {
        LOG.warn(
                "deleting a truncated tail file={}/{} from={} bytes={}"
                        + " why=\"over diverged-bytes={} or diverged-count={}\"",
                DIRECTORY,
                file.name(),
                file.tail().from(),
                file.bytes(),
                limits.bytes(),
                limits.count());
        context.meter().add(StorageMetric.DIVERGED_FILES_DROPPED, 1);
    }

    /// Returns `prefix` with the lowest number that no file has.
    static String freeName(Disk disk, String prefix) {
        for (int number = 0; ; number++) {
            var name = String.format("%s-%04d", prefix, number);
            if (!disk.exists(name)) return name;
        }
    }

    static MemorySegment header(LogPoint point, long length, long wallMillis, int contentCrc) {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        header.set(INT, 0, MAGIC);
        header.set(LONG, POSITION, point.position());
        header.set(LONG, LENGTH, length);
        header.set(LONG, TERM, point.term());
        header.set(LONG, WALL, wallMillis);
        header.set(INT, CHAIN, point.chain());
        header.set(INT, CONTENT_CRC, contentCrc);
        header.set(INT, CRC, checksum(header));
        return header;
    }

    private static int checksum(MemorySegment header) {
        var crc = new CRC32C();
        crc.update(header.asSlice(POSITION).asByteBuffer());
        return (int) crc.getValue();
    }

    /// Reads the records of a saved tail and verifies its checksum.
    static MemorySegment content(Disk shard, LogInspection.Kept kept) throws IOException {
        var bytes = shard.directory(DIRECTORY).read(kept.file());
        if (!kept.isWhole() || bytes.byteSize() < HEADER_BYTES + kept.bytes())
            throw new IOException("file " + DIRECTORY + "/" + kept.file() + " is incomplete");
        var content = bytes.asSlice(HEADER_BYTES, kept.bytes());
        var crc = new CRC32C();
        crc.update(content.asByteBuffer());
        if ((int) crc.getValue() != bytes.get(INT, CONTENT_CRC))
            throw new IOException("file " + DIRECTORY + "/" + kept.file() + " is damaged");
        return content;
    }

    /// Lists the saved tails in a shard's directory, ordered by position.
    static List<LogInspection.Kept> list(Disk shard) throws IOException {
        return examineAll(shard.directory(DIRECTORY)).stream()
                .map(TailFile::tail)
                .toList();
    }

    static List<String> names(Disk disk) throws IOException {
        return disk.names().stream().filter(name -> !name.startsWith(TEMPORARY)).toList();
    }

    private static List<TailFile> examineAll(Disk disk) throws IOException {
        var found = new ArrayList<TailFile>();
        for (var name : names(disk)) found.add(examine(disk, name));
        return found;
    }

    static TailFile examine(Disk disk, String name) throws IOException {
        try (var file = disk.open(name)) {
            return new TailFile(describe(name, file), file.size());
        }
    }

    private static LogInspection.Kept describe(String name, DiskFile file) throws IOException {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        boolean whole = file.size() >= HEADER_BYTES;
        if (whole) file.read(0, header);
        whole = whole && header.get(INT, 0) == MAGIC && header.get(INT, CRC) == checksum(header);
        if (!whole) return new LogInspection.Kept(name, new LogPoint(0, 0, 0), 0, 0, false);
        var point = new LogPoint(header.get(LONG, TERM), header.get(LONG, POSITION), header.get(INT, CHAIN));
        return new LogInspection.Kept(name, point, header.get(LONG, LENGTH), header.get(LONG, WALL), true);
    }
}
