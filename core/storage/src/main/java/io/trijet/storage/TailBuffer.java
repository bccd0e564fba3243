// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import io.trijet.storage.record.RecordWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// The end of the log in memory: records that were written recently, then appended records that wait for
/// `write`.
///
/// Written records stay until their space is needed, for followers and consumers close behind the end: reading
/// them through a mapping would cost a page fault for each new page. The buffer grows for a record larger than
/// the usual batch, and shrinks again once that is written.
///
/// Owned by the log's lane. The memory is reused, so a write must be complete when it returns.
final class TailBuffer implements AutoCloseable {
    private final int usualBytes;

    /// The buffer that is used unless a record needs a larger one. The garbage collector frees it, not `close`,
    /// because a crash in the simulator skips `close` and would leak the memory.
    private final MemorySegment usual;

    private @Nullable Arena large;
    private MemorySegment bytes;
    private RecordWriter writer;
    /// Position in the log of the first byte in `bytes`.
    private long first;
    private int written;
    private int used;
    private int openViews;

    /// A zero-copy view of buffered records, for use on the log's own thread. It must be closed before the next
    /// append, which may move the buffer's content.
    private final class TransientView implements LogView {
        private final MemorySegment shown;

        TransientView(MemorySegment shown) {
            this.shown = shown;
            openViews++;
        }

        @Override
        public MemorySegment bytes() {
            return shown;
        }

        @Override
        public boolean isBuffered() {
            return true;
        }

        @Override
        public void close() {
            assert openViews > 0 : "a view of " + shown.byteSize() + " bytes was closed twice";
            openViews--;
        }
    }

    TailBuffer(int usualBytes, long start) {
        this.usualBytes = usualBytes;
        this.first = start;
        this.usual = Arena.ofAuto().allocate(usualBytes, RecordLayout.ALIGNMENT);
        this.bytes = usual;
        this.writer = new RecordWriter(bytes);
    }

    /// Returns the position of the first byte that is not written yet.
    long start() {
        return first + written;
    }

    long end() {
        return first + used;
    }

    boolean isEmpty() {
        return used == written;
    }

    /// Returns true if the unwritten bytes plus `more` fit into the normal batch size.
    boolean hasRoom(long more) {
        return used - written + more <= usualBytes;
    }

    /// Returns `length` buffered bytes starting at `position`, whether or not they were written to the file.
    MemorySegment from(long position, long length) {
        assert position >= first && position + length <= end()
                : position + " + " + length + " outside the buffered " + first + ".." + end();
        return bytes.asSlice(position - first, length);
    }

    /// Returns the same bytes as `from`, followed by up to `zeroBytes` zeros if the buffer has room. Only the last
    /// record can be followed by zeros.
    MemorySegment padded(long position, long length, long zeroBytes) {
        if (zeroBytes == 0) return from(position, length);
        assert position + length == end() : position + " + " + length + " does not end at " + end();
        var zeros = bytes.asSlice(used, Math.min(zeroBytes, bytes.byteSize() - used))
                .fill((byte) 0);
        return bytes.asSlice(position - first, length + zeros.byteSize());
    }

    /// Returns a view of whole records from the `length` bytes at `position`. The view is limited to `maxBytes`,
    /// but always includes the first record.
    LogView transientView(long position, long length, int maxBytes) {
        var records = from(position, length);
        long whole = MappedReads.wholeRecords(records, length, maxBytes);
        return new TransientView(records.asSlice(0, whole).asReadOnly());
    }

    /// Returns true if the record at `position` is in the buffer.
    boolean holds(long position) {
        return position >= first && position < end();
    }

    /// Returns the checksum of the predecessor of the record at `position`. The record at `position` must be in the
    /// buffer.
    int previousAt(long position) {
        assert holds(position) : position + " outside the buffered " + first + ".." + end();
        return RecordLayout.previous(bytes, position - first);
    }

    /// Appends a record and returns its checksum.
    int append(RecordKind kind, long term, int payloadBytes, Log.Payload payload, int previous) {
        int size = (int) RecordLayout.sizeOf(payloadBytes);
        reserve(size);
        long position = end();
        var target = writer.begin(used, kind, term, payloadBytes);
        payload.writeTo(target, position + RecordLayout.HEADER_BYTES);
        int crc = writer.finish(used, position, previous);
        used += size;
        return crc;
    }

    /// Appends whole records unchanged.
    void append(MemorySegment records) {
        reserve(records.byteSize());
        MemorySegment.copy(records, 0, bytes, used, records.byteSize());
        used += (int) records.byteSize();
    }

    /// Marks all buffered bytes as written to the file.
    void wrote() {
        written = used;
        if (large != null) beginAt(end());
    }

    /// Discards the content: the next record goes to `position`.
    void beginAt(long position) {
        first = position;
        written = 0;
        used = 0;
        if (large == null) return;
        use(usual);
        closeLarge();
    }

    private void reserve(long more) {
        if (used + more <= bytes.byteSize()) return;
        int waiting = used - written;
        if (waiting + more <= bytes.byteSize()) moveTo(bytes);
        else grow(Math.max(waiting + more, Math.min(2 * bytes.byteSize(), Integer.MAX_VALUE - 8)));
    }

    /// Moves the unwritten bytes to the start of `memory` and discards the written bytes.
    private void moveTo(MemorySegment memory) {
        assert openViews == 0 : "the log was appended to while it was being read";
        MemorySegment.copy(bytes, written, memory, 0, used - written);
        first += written;
        used -= written;
        written = 0;
    }

    @SuppressWarnings("MustBeClosedChecker") // Closed by `closeLarge`.
    private void grow(long size) {
        var arena = Arena.ofShared();
        var next = arena.allocate(size, RecordLayout.ALIGNMENT);
        moveTo(next);
        use(next);
        closeLarge();
        large = arena;
    }

    private void use(MemorySegment memory) {
        bytes = memory;
        writer = new RecordWriter(memory);
    }

    private void closeLarge() {
        if (large != null) large.close();
        large = null;
    }

    @Override
    public void close() {
        closeLarge();
    }
}
