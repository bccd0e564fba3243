// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.ObjectStorage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/// A kept file that is being uploaded to the archive. It is verified while it is read, so a damaged file never becomes
/// an object.
///
/// Created on the shard's lane, then read by one thread at a time. The file may be deleted meanwhile.
final class ArchivedContent implements ObjectStorage.Content {
    private final DiskFile file;
    private final KeptShape shape;
    private KeptCheck check;
    private CRC32C index = new CRC32C();
    private volatile int indexChecksum;
    private volatile Optional<KeptFault> fault = Optional.empty();

    ArchivedContent(DiskFile file, KeptShape shape) {
        this.file = file;
        this.shape = shape;
        check = new KeptCheck(shape.fileBytes());
    }

    @Override
    public long bytes() {
        return shape.fileBytes();
    }

    /// Returns the checksum of the file's index. Valid only after the whole file was read.
    int indexChecksum() {
        return indexChecksum;
    }

    /// Returns the corruption found while reading the file, if any.
    Optional<KeptFault> fault() {
        return fault;
    }

    @Override
    public void read(long position, MemorySegment target) throws IOException {
        if (position == 0) {
            check = new KeptCheck(bytes());
            index = new CRC32C();
        }
        if (position != check.position())
            throw new IOException("out-of-order read at " + position + ", expected " + check.position());
        try {
            // The archive's own thread reads the content, so no lane waits here.
            CachedReads.blockingStep(() -> file.read(position, target));
        } catch (IOException e) {
            fault = Optional.of(KeptFault.unreadable(position, e));
            throw e;
        }
        index.update(check.part(target, shape.keysAt(), bytes()).asByteBuffer());
        check.add(target);
        if (!check.isDone()) return;
        fault = check.fault(shape, OptionalInt.empty());
        if (fault.isPresent()) throw new IOException("the kept file is damaged");
        indexChecksum = (int) index.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
