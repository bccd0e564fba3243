// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.util.Optional;

/// The frame and the queue table of a kept file, which are all that is read to open it. Immutable.
record KeptHeader(KeptShape shape, boolean isArchived, KeptTable table) {
    /// Reads a file's header. The frame and the table are each stored twice; returns empty if both copies of either
    /// are damaged. The copies at the file's end are tried first, because they are adjacent.
    static Optional<KeptHeader> read(Disk disk, String name) throws IOException {
        try (var file = disk.open(name)) {
            long size = file.size();
            if (size < 2 * KeptShape.BYTES) return Optional.empty();
            var shape = lastFrame(file)
                    .filter(frame -> frame.fits(size))
                    .or(() -> frame(file, 0).filter(frame -> frame.fits(size)));
            if (shape.isEmpty()) return Optional.empty();
            long absentBytes = shape.get().fileBytes() - size;
            return KeptTable.read(file, shape.get(), absentBytes)
                    .map(table -> new KeptHeader(shape.get(), absentBytes > 0, table));
        }
    }

    /// Reads the header of a file that this process has just written. Damage in it means that the disk has failed.
    static KeptHeader ofWritten(Disk disk, String name) throws IOException {
        var header = read(disk, name);
        if (header.isEmpty())
            throw new IOException(KeptMessages.DIRECTORY + "/" + name + " differs from what was written");
        return header.get();
    }

    /// Reads only the frame of a file that is too damaged to open. Returns empty if both copies are corrupt.
    static Optional<KeptShape> frame(Disk disk, String name) throws IOException {
        try (var file = disk.open(name)) {
            return frame(file, 0).or(() -> lastFrame(file));
        }
    }

    private static Optional<KeptShape> frame(DiskFile file, long position) {
        try {
            return KeptShape.decode(KeptReader.read(file, position, KeptShape.BYTES));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<KeptShape> lastFrame(DiskFile file) {
        try {
            return file.size() < 2 * KeptShape.BYTES ? Optional.empty() : frame(file, file.size() - KeptShape.BYTES);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    KeptReader reader(Disk disk, String name) {
        return new KeptReader(disk, name, shape, isArchived, Tuning.STANDARD);
    }
}
