// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Small files that make a log's recovery steps survive a crash: a reset that has begun, lost bytes that must be
/// refetched, a bad record that a reader found, a repair in progress, and damage that cannot be repaired in place.
///
/// Owned by the log's lane.
final class RecoveryNotes {
    private final Disk disk;
    private final StoredValue reset;
    private final StoredValue damage;
    private final StoredValue suspect;
    private final StoredValue repairing;
    private final StoredValue unrepairable;
    /// The positions that this process wrote to the `suspect` file.
    private final SortedSet<Long> suspected = new TreeSet<>();

    RecoveryNotes(Disk disk) {
        this.disk = disk;
        reset = new StoredValue(disk, "reset");
        damage = new StoredValue(disk, "damage");
        suspect = new StoredValue(disk, "suspect");
        repairing = new StoredValue(disk, "mending");
        unrepairable = new StoredValue(disk, "unmendable");
    }

    /// Makes the existing notes durable. The previous process may have died between a note's rename and its fsync.
    void fsync() throws IOException {
        disk.fsyncNames();
    }

    /// Returns the target point of an unfinished reset, if there is one.
    Optional<LogPoint> reset() throws IOException {
        return reset.read().map(ByteBuffer::wrap).map(in -> new LogPoint(in.getLong(), in.getLong(), in.getInt()));
    }

    void resetBegun(LogPoint point) throws IOException {
        var out = ByteBuffer.allocate(20);
        reset.write(out.putLong(point.term())
                .putLong(point.position())
                .putInt(point.chain())
                .array());
    }

    void resetDone() throws IOException {
        reset.clear();
    }

    Optional<LostRange> damage() throws IOException {
        return damage.read().map(ByteBuffer::wrap).map(in -> new LostRange(in.getLong(), in.getLong()));
    }

    /// Stores a lost range, merged with any earlier one that has not been refetched yet.
    void damaged(LostRange found) throws IOException {
        var before = damage().orElse(found);
        long from = Math.min(before.from(), found.from());
        long until = Math.max(before.until(), found.until());
        damage.write(ByteBuffer.allocate(16).putLong(from).putLong(until).array());
    }

    void repaired() throws IOException {
        damage.clear();
    }

    /// Returns the positions of the segments in which corruption was reported, ascending. Recovery verifies these.
    /// Earlier versions read only the first position, and verify the whole log from there on.
    List<Long> suspects() throws IOException {
        var in = ByteBuffer.wrap(suspect.read().orElse(new byte[0]));
        var positions = new ArrayList<Long>();
        while (in.remaining() >= Long.BYTES) positions.add(in.getLong());
        return positions;
    }

    /// Stores the position of a segment with suspected corruption. Readers may report the same damage repeatedly,
    /// so only a new segment is written and fsynced. A full disk gets no note: after a restart, a read or the
    /// scrubber finds the damage again.
    void suspected(long segmentStart) throws IOException {
        if (!disk.hasRoom(DiskPurpose.METADATA, 0) || !suspected.add(segmentStart)) return;
        var stored = CachedReads.blocking(this::suspects);
        suspected.addAll(stored);
        if (stored.contains(segmentStart)) return;
        var out = ByteBuffer.allocate(Long.BYTES * suspected.size());
        suspected.forEach(out::putLong);
        suspect.write(out.array());
    }

    /// Deletes the notes about suspected and unrepairable corruption, once none remains.
    void clearSuspect() throws IOException {
        suspected.clear();
        if (suspect.exists()) suspect.clear();
        if (unrepairable.exists()) unrepairable.clear();
    }

    /// A range of the log whose bytes were being replaced.
    record UnfinishedRepair(long from, long until) {}

    /// Returns the range of an unfinished repair. It must be written again even if it can be read, since it may not
    /// be durable.
    Optional<UnfinishedRepair> repairing() throws IOException {
        return repairing.read().map(ByteBuffer::wrap).map(in -> new UnfinishedRepair(in.getLong(), in.getLong()));
    }

    /// Records that a repair is about to overwrite `range`.
    void repairingBegun(UnfinishedRepair range) throws IOException {
        repairing.write(ByteBuffer.allocate(16)
                .putLong(range.from())
                .putLong(range.until())
                .array());
    }

    void repairingDone() throws IOException {
        repairing.clear();
    }

    /// Makes the next startup truncate the log at the first corrupt record. Bytes at or above `until` need not be
    /// refetched.
    void unrepairable(long until) throws IOException {
        unrepairable.write(ByteBuffer.allocate(8).putLong(until).array());
    }

    Optional<Long> unrepairable() throws IOException {
        return unrepairable.read().map(bytes -> ByteBuffer.wrap(bytes).getLong());
    }
}
