// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.consensus.HardState;
import io.trijet.environment.Disk;
import io.trijet.environment.Tuning;
import io.trijet.replication.wire.BigEndianReader;
import io.trijet.replication.wire.BigEndianWriter;
import io.trijet.replication.wire.MalformedMemberMessageException;
import io.trijet.replication.wire.Voters;
import io.trijet.storage.DuplicatedValue;
import io.trijet.storage.LogPoint;
import io.trijet.storage.Spool;
import io.trijet.storage.StoredValue;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// The hard state of a member (Raft: current term and vote) and other state that it must not forget. It is on disk
/// before it is sent to any other member. Owned by the shard's lane.
///
/// ```
///  term file:    version 1, term 8, vote 4 (-1: none), opened 8, lossy 8, confirmed 1
///  voters file:  position 8, count 2, directory ids (names) …
///  snapshot file:    at 20, state at 20, state …
///  first-term:   term 8; only where a backup was restored
/// ```
public final class HardStateStore {
    private static final int VERSION = 2;
    private static final int SNAPSHOT_HEADER_BYTES = 40;
    private static final String VOTERS = "voters";
    /// The name of the file that holds the last term of a log restored from a backup. The member starts in that
    /// term, so it never accepts an older one.
    private static final String FIRST_TERM = "first-term";

    private final Disk disk;
    private final DuplicatedValue termFile;
    private final StoredValue snapshotFile;
    private final DuplicatedValue votersFile;
    private final SafeEndFile safeEndFile;
    private final ForkStore forks;
    private Remembered remembered;
    private Optional<LogPoint> snapshotStateAt = Optional.empty();

    /// The contents of the term file.
    ///
    /// - `term`: the highest term promised, followed or opened. Nothing older is acknowledged.
    /// - `vote`: the member (its number) that got this one's vote in `term` (`raft`).
    /// - `opened`: the last term this member opened itself; 0 if it may have lost records that it committed then.
    /// - `lossy`: the highest term known to have been opened with data loss accepted.
    /// - `isConfirmed`: false while this directory may have forgotten a promise: it replaces one that was lost, or
    ///   is an older copy, and has not yet received a response from every other member.
    public record Remembered(long term, OptionalInt vote, long opened, long lossy, boolean isConfirmed) {
        public Remembered withTerm(long changed) {
            return new Remembered(changed, changed == term ? vote : OptionalInt.empty(), opened, lossy, isConfirmed);
        }

        public Remembered withOpened(long changed) {
            return new Remembered(changed, OptionalInt.empty(), changed, lossy, isConfirmed);
        }

        public Remembered withLossy(long changed) {
            return new Remembered(term, vote, opened, Math.max(lossy, changed), isConfirmed);
        }

        public Remembered confirmed() {
            return new Remembered(term, vote, opened, lossy, true);
        }

        public Remembered unconfirmed() {
            return new Remembered(term, vote, 0, lossy, false);
        }

        public Remembered withoutOpened() {
            return new Remembered(term, vote, 0, lossy, isConfirmed);
        }

        public Remembered withHardState(HardState hardState) {
            return new Remembered(hardState.term(), hardState.votedFor(), opened, lossy, isConfirmed);
        }

        public HardState hardState() {
            return new HardState(term, vote);
        }
    }

    /// A checkpoint received from a leader, stored until the broker has its own that is at least as recent. The log
    /// starts at `at`, and `state` is the broker state at `stateAt`.
    public record Snapshot(LogPoint at, LogPoint stateAt, MemorySegment state) {}

    public HardStateStore(Disk disk, boolean isInitialMember) throws IOException {
        this.disk = disk;
        termFile = DuplicatedValue.open(disk, "term");
        snapshotFile = new StoredValue(disk, "seed");
        votersFile = DuplicatedValue.open(disk, VOTERS);
        safeEndFile = new SafeEndFile(disk);
        forks = new ForkStore(disk);
        var stored = termFile.value();
        remembered = stored.isPresent()
                ? parse(stored.get())
                : new Remembered(firstTerm(disk), OptionalInt.empty(), 0, 0, isInitialMember);
    }

    private static long firstTerm(Disk disk) throws IOException {
        var stored = new StoredValue(disk, FIRST_TERM).read();
        return stored.isEmpty() ? 0 : ByteBuffer.wrap(stored.get()).getLong();
    }

    /// Sets the initial term of a new directory whose restored log ends in `term`. Durable on return.
    public static void beginAt(Disk disk, long term) throws IOException {
        var value = ByteBuffer.allocate(Long.BYTES).putLong(term).array();
        new StoredValue(disk, FIRST_TERM).write(value);
    }

    /// Returns the file that stores the safe end (high watermark).
    public SafeEndFile safeEndFile() {
        return safeEndFile;
    }

    public ForkStore forks() {
        return forks;
    }

    public Remembered remembered() {
        return remembered;
    }

    /// Saves the hard state. Durable on return.
    public void save(Remembered changed) throws IOException {
        assert changed.hardState().canSucceed(remembered.hardState()) : changed + " after " + remembered;
        assert changed.lossy() >= remembered.lossy() : "lossy term " + changed.lossy() + " after " + remembered.lossy();
        if (!changed.equals(remembered)) write(changed);
    }

    /// Creates the term file if it is missing, because the disk may be full when the first term begins.
    public void allocate() throws IOException {
        if (termFile.value().isEmpty()) write(remembered);
    }

    private void write(Remembered changed) throws IOException {
        var to = new BigEndianWriter(64)
                .putByte(VERSION)
                .putLong(changed.term())
                .putInt(changed.vote().orElse(-1))
                .putLong(changed.opened())
                .putLong(changed.lossy())
                .putByte(changed.isConfirmed() ? 1 : 0);
        termFile.write(to.written().toArray(ValueLayout.JAVA_BYTE));
        remembered = changed;
    }

    /// Returns the saved list of the data directories that may vote; empty if none was ever saved.
    public Optional<Voters> voters() throws IOException {
        return voters(votersFile);
    }

    /// Reads the saved voters of a member that is not running.
    public static Optional<Voters> votersIn(Disk disk) throws IOException {
        return voters(DuplicatedValue.open(disk, VOTERS));
    }

    private static Optional<Voters> voters(DuplicatedValue file) throws IOException {
        var stored = file.value();
        if (stored.isEmpty()) return Optional.empty();
        try {
            return Optional.of(Voters.read(new BigEndianReader(MemorySegment.ofArray(stored.get()))));
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the voters file is damaged: " + e.getMessage(), e);
        }
    }

    /// Saves the voters. Durable on return. Only the first call allocates disk space.
    public void saveVoters(Voters voters) throws IOException {
        votersFile.write(voters.encoded().toArray(ValueLayout.JAVA_BYTE));
    }

    public Optional<Snapshot> snapshot() throws IOException {
        var stored = snapshotFile.readLarge();
        if (stored.isEmpty()) return Optional.empty();
        var bytes = stored.get();
        try {
            var from = new BigEndianReader(bytes);
            var snapshot = new Snapshot(from.getPoint(), from.getPoint(), bytes.asSlice(SNAPSHOT_HEADER_BYTES));
            snapshotStateAt = Optional.of(snapshot.stateAt());
            return Optional.of(snapshot);
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the snapshot file is damaged: " + e.getMessage(), e);
        }
    }

    /// Returns the log point of the stored snapshot's state; empty unless this process has read or saved that
    /// snapshot.
    public Optional<LogPoint> snapshotStateAt() {
        return snapshotStateAt;
    }

    /// Creates a buffer for an incoming snapshot, which spills to disk if the snapshot is large.
    public Spool newSpool(Tuning tuning) {
        return new Spool(disk, tuning);
    }

    public void saveSnapshot(Snapshot snapshot) throws IOException {
        var head = new BigEndianWriter(SNAPSHOT_HEADER_BYTES)
                .putPoint(snapshot.at())
                .putPoint(snapshot.stateAt())
                .written();
        snapshotFile.write(List.of(head, snapshot.state()));
        snapshotStateAt = Optional.of(snapshot.stateAt());
    }

    public void clearSnapshot() throws IOException {
        snapshotFile.clear();
        snapshotStateAt = Optional.empty();
    }

    private static Remembered parse(byte[] stored) throws IOException {
        try {
            var from = new BigEndianReader(MemorySegment.ofArray(stored));
            int version = from.getByte();
            if (version != VERSION)
                throw new IOException("the term file has version " + version + ", expected " + VERSION);
            var parsed = new Remembered(
                    from.getNatural("term"),
                    vote(from.getInt()),
                    from.getNatural("opened"),
                    from.getNatural("lossy"),
                    from.getFlag("confirmed"));
            from.end();
            return parsed;
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the term file is damaged: " + e.getMessage(), e);
        }
    }

    private static OptionalInt vote(int stored) {
        return stored < 0 ? OptionalInt.empty() : OptionalInt.of(stored);
    }
}
