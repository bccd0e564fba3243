// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane.Timer;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A file that stores up to which position the log is certainly durable. Damage below it is bit rot; above it,
/// it may be a torn tail. The mark also carries terms that the history could not store on a full disk: it is
/// rewritten in place, which needs no free space.
///
/// Two slots, each in its own sector; the valid one with the higher sequence number wins. One slot is rewritten after
/// every fsync of the log. Once that slot has itself been fsynced, at least every `markInterval`, the other one is
/// rewritten instead, so one slot is always intact. A slot is not modified while it is being fsynced.
///
/// ```
///  0      4     8          16         24     32      36      40     48
///  ├ mark ┼ crc ┼ sequence ┼ position ┼ term ┼ chain ┼ bytes ┼ from ┼ term, position … ┤
/// ```
///
/// `bytes` is the size of the recent terms that follow. If it is 0, the checksum ends before it.
///
/// Owned by the log's lane.
final class DurableMark implements AutoCloseable {
    static final String NAME = "durable-mark";

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int MAGIC = 0x54524A4D;
    private static final int CRC = 4;
    private static final int SEQUENCE = 8;
    private static final int POSITION = 16;
    private static final int TERM = 24;
    private static final int CHAIN = 32;
    private static final int POINT_END = 36;
    private static final int RECENT_BYTES = 36;
    private static final int RECENT_FROM = 40;
    private static final int RECENT_STARTS = 48;
    private static final int START_BYTES = 16;
    private static final int SLOT_DISTANCE = 4096;
    private static final int FILE_BYTES = 2 * SLOT_DISTANCE;
    /// The maximum number of term start positions that fit into this file. They are stored here while the disk is
    /// too full to rewrite the log's history file. If there are more, the saved fsync position stops advancing.
    static final int MAX_RECENT_TERMS = (SLOT_DISTANCE - RECENT_STARTS) / START_BYTES;

    /// The content of one of the file's two slots: the point up to which the log is durable, and any terms not yet
    /// saved in the history file.
    record Slot(long sequence, LogPoint point, Optional<RecentTerms> recent) {}

    private final StorageContext context;
    private final DiskFile file;
    private final LogHistory history;
    private final long intervalNanos;
    private final MemorySegment scratch = MemorySegment.ofArray(new byte[SLOT_DISTANCE]);

    private Consumer<IOException> failed = _ -> {};
    private LogPoint point;
    private long sequence;
    private int slot;
    /// Whether the slot that was written last carries terms.
    private boolean carriesTerms;
    /// The position in the slot that this process fsynced last; 0 if there is none, or if it carries terms.
    private long covered;
    /// A newer durable position, to be written once the previous one has been fsynced; null if there is none.
    private @Nullable LogPoint waiting;
    /// The timer for the next fsync of this file; null if none is scheduled.
    private @Nullable Timer timer;
    private boolean fsyncing;

    private DurableMark(
            StorageContext context, DiskFile file, LogHistory history, long intervalNanos, Slot slot, int index) {
        this.context = context.withOwnScope();
        this.file = file;
        this.history = history;
        this.intervalNanos = intervalNanos;
        this.point = slot.point();
        this.sequence = slot.sequence();
        this.slot = 1 - index;
    }

    /// Creates the file if there is none. Durable on return.
    static void format(Disk disk, LogPoint point) throws IOException {
        if (disk.exists(NAME)) return;
        var content = MemorySegment.ofArray(new byte[FILE_BYTES]);
        encode(content, new Slot(1, point, Optional.empty()));
        disk.replace(NAME, content);
    }

    /// Opens the file that stores the log's durable position, and copies the term start positions saved in it to
    /// `history`.
    static DurableMark open(StorageContext context, LogHistory history, long intervalNanos) throws IOException {
        if (!context.disk().exists(NAME))
            throw new IOException("file " + NAME + " does not exist: this directory was never formatted");
        var file = context.disk().open(NAME);
        var slots = slots(file);
        var best = best(slots);
        if (best < 0) {
            file.close();
            throw new IOException("both slots of " + NAME + " are damaged: the durable end of the log is unknown. "
                    + DataDirectory.REPLACEMENT);
        }
        // An earlier process may have exited before it fsynced its last write, or because that fsync failed.
        // This process's decisions must still hold after a power failure.
        rewrite(file, best);
        if (slots.get(1 - best).isEmpty()) clear(file, 1 - best);
        for (var one : slots) if (one.isEmpty()) context.meter().add(StorageMetric.MARK_SLOTS_IGNORED, 1);
        var found = slots.get(best).orElseThrow();
        found.recent().ifPresent(history::adopt);
        return new DurableMark(context, file, history, intervalNanos, found, best);
    }

    /// Rewrites the slot. After a failed fsync the page cache treats the pages as clean; only a new write makes the
    /// next fsync flush them.
    private static void rewrite(DiskFile file, int index) throws IOException {
        var bytes = MemorySegment.ofArray(new byte[SLOT_DISTANCE]);
        file.read((long) index * SLOT_DISTANCE, bytes);
        file.write((long) index * SLOT_DISTANCE, bytes);
        file.fsync();
    }

    /// Overwrites a damaged slot's whole page, because an unreadable page cannot be partially overwritten. The slot
    /// gets a wrong magic number and stays invalid: a page of zeros could be read as a mark at position 0.
    private static void clear(DiskFile file, int index) throws IOException {
        var bytes = MemorySegment.ofArray(new byte[SLOT_DISTANCE]);
        bytes.set(INT, 0, ~MAGIC);
        file.write((long) index * SLOT_DISTANCE, bytes);
        file.fsync();
    }

    /// Returns the stored position, for inspection; empty if both slots are damaged.
    static Optional<LogPoint> inspect(Disk disk) throws IOException {
        try (var file = disk.open(NAME)) {
            var slots = slots(file);
            int best = best(slots);
            return best < 0 ? Optional.empty() : slots.get(best).map(Slot::point);
        }
    }

    private static int best(List<Optional<Slot>> slots) {
        long first = slots.get(0).map(Slot::sequence).orElse(-1L);
        long second = slots.get(1).map(Slot::sequence).orElse(-1L);
        if (first < 0 && second < 0) return -1;
        return first > second ? 0 : 1;
    }

    private static List<Optional<Slot>> slots(DiskFile file) throws IOException {
        return List.of(readSlot(file, 0), readSlot(file, 1));
    }

    /// Reads one of the file's two slots, or returns empty if it is corrupt. If the second slot was never written,
    /// it counts as valid with sequence number 0, so that any written slot takes precedence.
    private static Optional<Slot> readSlot(DiskFile file, int index) throws IOException {
        var bytes = MemorySegment.ofArray(new byte[SLOT_DISTANCE]);
        long offset = (long) index * SLOT_DISTANCE;
        if (file.size() < offset + bytes.byteSize()) return Optional.empty();
        if (!canRead(file, offset, bytes)) return Optional.empty();
        boolean untouched = bytes.mismatch(MemorySegment.ofArray(new byte[SLOT_DISTANCE])) < 0;
        if (untouched && index == 1) return Optional.of(new Slot(0, new LogPoint(0, 0, 0), Optional.empty()));
        if (bytes.get(INT, 0) != MAGIC || !hasWholeTerms(bytes) || bytes.get(INT, CRC) != checksum(bytes))
            return Optional.empty();
        var point = new LogPoint(bytes.get(LONG, TERM), bytes.get(LONG, POSITION), bytes.get(INT, CHAIN));
        return Optional.of(new Slot(bytes.get(LONG, SEQUENCE), point, recentTerms(bytes)));
    }

    /// Reads a slot's bytes into `target`. Returns false on a read error, in which case the slot counts as corrupt.
    private static boolean canRead(DiskFile file, long offset, MemorySegment target) {
        try {
            file.read(offset, target);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean hasWholeTerms(MemorySegment bytes) {
        int recent = bytes.get(INT, RECENT_BYTES);
        return recent == 0 || (recent >= Long.BYTES && recent <= SLOT_DISTANCE - RECENT_FROM);
    }

    private static Optional<RecentTerms> recentTerms(MemorySegment bytes) {
        int end = RECENT_FROM + bytes.get(INT, RECENT_BYTES);
        if (end == RECENT_FROM) return Optional.empty();
        var starts = new ArrayList<TermStart>();
        for (int at = RECENT_STARTS; at < end; at += START_BYTES)
            starts.add(new TermStart(bytes.get(LONG, at), bytes.get(LONG, at + Long.BYTES)));
        return Optional.of(new RecentTerms(bytes.get(LONG, RECENT_FROM), starts));
    }

    private static void encode(MemorySegment target, Slot slot) {
        target.set(INT, 0, MAGIC);
        target.set(LONG, SEQUENCE, slot.sequence());
        target.set(LONG, POSITION, slot.point().position());
        target.set(LONG, TERM, slot.point().term());
        target.set(INT, CHAIN, slot.point().chain());
        target.set(INT, RECENT_BYTES, 0);
        slot.recent().ifPresent(recent -> encode(target, recent));
        target.set(INT, CRC, checksum(target));
    }

    private static void encode(MemorySegment target, RecentTerms recent) {
        assert recent.starts().size() <= MAX_RECENT_TERMS : recent.starts().size() + " terms do not fit into a slot";
        target.set(LONG, RECENT_FROM, recent.from());
        long at = RECENT_STARTS;
        for (var start : recent.starts()) {
            target.set(LONG, at, start.term());
            target.set(LONG, at + Long.BYTES, start.position());
            at += START_BYTES;
        }
        target.set(INT, RECENT_BYTES, (int) (at - RECENT_FROM));
    }

    private static int checksum(MemorySegment bytes) {
        var crc = new CRC32C();
        int recent = bytes.get(INT, RECENT_BYTES);
        int end = recent == 0 ? POINT_END : RECENT_FROM + recent;
        crc.update(bytes.asSlice(SEQUENCE, end - SEQUENCE).asByteBuffer());
        return (int) crc.getValue();
    }

    /// Registers a callback for a failed fsync of the mark, on the lane.
    void onFailure(Consumer<IOException> whenFailed) {
        failed = whenFailed;
    }

    LogPoint point() {
        return point;
    }

    /// Returns true if the log may start at `position` without another fsync of the mark: after any crash the mark
    /// is at or above it, and carries no terms below it.
    boolean covers(long position) {
        return position <= covered;
    }

    /// Returns true if a new fsync position can be saved. Any term start positions that are missing from the log's
    /// history file must be saved with it, so this is false if too many are missing.
    boolean canMove() {
        return history.unstoredBelow(Long.MAX_VALUE)
                .map(recent -> recent.starts().size() <= MAX_RECENT_TERMS)
                .orElse(true);
    }

    /// Records that the log is durable up to `next`, without waiting for an fsync. After a crash the stored mark
    /// may be older, but never too high.
    void moveTo(LogPoint next) throws IOException {
        assert next.position() >= point.position() : next + " below " + point;
        if (fsyncing) {
            waiting = next;
            return;
        }
        write(next);
        if (timer == null) timer = context.lane().at(context.clock().nanos() + intervalNanos, this::fsync);
    }

    /// Lowers the stored durable position for a truncation at `end`. On return it is at most `end`, and no pending
    /// fsync will raise it above `end`.
    void truncateTo(LogPoint end) throws IOException {
        var next = waiting == null ? point : waiting;
        if (next.position() > end.position()) setDurably(end);
        assert point.position() <= end.position() : "mark " + point + " above the truncation at " + end;
    }

    /// Stores a new durable position, which may be lower or higher, and fsyncs it before returning.
    void setDurably(LogPoint next) throws IOException {
        waiting = null;
        if (timer != null) timer.cancel();
        timer = null;
        if (fsyncing) slot = 1 - slot;
        write(next);
        file.fsync();
        slotFsynced();
    }

    private void slotFsynced() {
        covered = carriesTerms ? 0 : point.position();
        slot = 1 - slot;
    }

    private void write(LogPoint next) throws IOException {
        point = next;
        var recent = history.unstoredBelow(next.position());
        carriesTerms = recent.isPresent();
        encode(scratch, new Slot(++sequence, next, recent));
        file.write((long) slot * SLOT_DISTANCE, scratch.asSlice(0, RECENT_FROM + scratch.get(INT, RECENT_BYTES)));
    }

    private void fsync() {
        assert !fsyncing : "second fsync in flight for the mark " + point;
        timer = null;
        fsyncing = true;
        long fsyncedSequence = sequence;
        var fsynced = Fsynced.then(
                () -> {
                    fsyncing = false;
                    onFsynced(fsyncedSequence);
                },
                why -> failed.accept(why));
        file.fsync(context.lane(), fsynced);
    }

    private void onFsynced(long fsyncedSequence) throws IOException {
        if (fsyncedSequence == sequence) slotFsynced();
        var next = waiting;
        waiting = null;
        if (next != null) moveTo(next);
    }

    @Override
    public void close() throws IOException {
        context.lane().close();
        file.close();
    }
}
