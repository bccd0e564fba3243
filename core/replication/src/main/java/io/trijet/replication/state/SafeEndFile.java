// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/// The safe end on disk, for the next start. Owned by the shard's lane.
///
/// Raising the mark does not wait for the disk: a stale mark only makes the next start expose less of the log. Lowering
/// it does wait.
public final class SafeEndFile {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int SLOT_DISTANCE = 512;

    private final TwoSlotFile file;
    private final MemorySegment value = MemorySegment.ofArray(new byte[Long.BYTES]);
    private long marked;

    public SafeEndFile(Disk disk) throws IOException {
        file = new TwoSlotFile(disk, "safe", Long.BYTES, SLOT_DISTANCE);
        marked = file.initialValue().map(found -> found.get(LONG, 0)).orElse(0L);
    }

    public long marked() {
        return marked;
    }

    public boolean hasRoom() throws IOException {
        return file.hasRoom();
    }

    /// Writes the safe end (high watermark) if it has changed, and waits for the fsync only if it has decreased.
    /// Does nothing while another fsync is in flight or the disk is full.
    public void raise(long safeEnd, Lane lane, Consumer<IOException> failed) throws IOException {
        if (safeEnd == marked || !file.isFree()) return;
        // A truncation relies on `marked` never being below the value on disk.
        if (safeEnd < marked) set(safeEnd);
        else file.write(encoded(safeEnd), lane, failed);
    }

    /// Writes the safe end (high watermark). Durable on return.
    public void set(long safeEnd) throws IOException {
        if (safeEnd == marked && !file.isFsyncing()) return;
        file.writeDurably(encoded(safeEnd));
    }

    private MemorySegment encoded(long safeEnd) {
        marked = safeEnd;
        value.set(LONG, 0, safeEnd);
        return value;
    }

    public void close() throws IOException {
        file.close();
    }
}
