// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.environment.Disk;
import io.trijet.replication.Membership;
import io.trijet.replication.wire.BigEndianReader;
import io.trijet.replication.wire.BigEndianWriter;
import io.trijet.replication.wire.MalformedMemberMessageException;
import io.trijet.storage.DuplicatedValue;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The runs of this member's process that its data directory has seen, on disk. Owned by the shard's lane.
///
/// Each start is a run with the next number and a random id. Two copies of one directory have the same runs up to the
/// moment of copying, and different ids from then on.
///
/// ```
///  runs file:  version 1, accepts loss 1, directory id, former directory id (names), first run 8, count 2, (id 8) …
/// ```
public final class RunHistory {
    /// The number of most recent process runs that are stored.
    static final int MAX_KEPT = 256;

    private static final String NAME = "runs";
    private static final int VERSION = 1;

    private final DuplicatedValue file;
    private Stored stored;

    /// The contents of the runs file.
    ///
    /// - `acceptsLoss`: an operator declared that this copy counts, regardless of what it has forgotten.
    /// - `directoryId`: differs from the id that the directory was formatted with once it was found to be an older
    ///   copy; `former` is the previous id (empty: none).
    /// - `ids`: those of the latest runs, the first of which has number `first`.
    private record Stored(boolean acceptsLoss, String directoryId, String former, long first, List<Long> ids) {
        Stored {
            ids = List.copyOf(ids);
        }

        long last() {
            return first + ids.size() - 1;
        }

        Stored withNext(long id) {
            var longer = new ArrayList<>(ids);
            longer.add(id);
            int tooMany = Math.max(0, longer.size() - MAX_KEPT);
            return new Stored(
                    acceptsLoss, directoryId, former, first + tooMany, longer.subList(tooMany, longer.size()));
        }

        Stored accepting(boolean loss) {
            return new Stored(loss, directoryId, former, first, ids);
        }
    }

    private RunHistory(Disk disk, String directoryId) throws IOException {
        file = DuplicatedValue.open(disk, NAME);
        var found = file.value();
        stored = found.isPresent() ? parse(found.get()) : new Stored(false, directoryId, "", 1, List.of());
    }

    /// Records that a new process has started on this data directory. Durable on return.
    public static RunHistory begin(Disk disk, String directoryId, RandomGenerator randomness) throws IOException {
        var runs = new RunHistory(disk, directoryId);
        runs.save(runs.stored.withNext(randomness.nextLong()));
        return runs;
    }

    /// Records an operator's decision to use a stopped member's data directory although it was rolled back and has
    /// lost data. The member counts toward a quorum again at its next start. It gets back its previous directory
    /// id, unless its new id may already vote. Returns false, and does nothing, if the directory has no run
    /// history.
    public static boolean acceptLoss(Disk disk) throws IOException {
        if (!disk.exists(NAME)) return false;
        var runs = new RunHistory(disk, "");
        var before = runs.stored;
        boolean isKept = before.former().isEmpty() || isVoter(disk, before.directoryId());
        var directoryId = isKept ? before.directoryId() : before.former();
        runs.save(new Stored(true, directoryId, "", before.first(), before.ids()));
        return true;
    }

    /// Returns true if the saved voter list contains `directoryId`.
    private static boolean isVoter(Disk disk, String directoryId) throws IOException {
        var voters = HardStateStore.votersIn(disk);
        return voters.isPresent() && voters.get().directoryIds().contains(directoryId);
    }

    /// Reads the directory id of a shard that is not open; empty if it never ran.
    public static Optional<String> directoryIdIn(Disk disk) throws IOException {
        return disk.exists(NAME) ? Optional.of(new RunHistory(disk, "").directoryId()) : Optional.empty();
    }

    public String directoryId() {
        return stored.directoryId();
    }

    /// Returns true if this directory was given a new id because a rollback was detected.
    public boolean isRenamed() {
        return !stored.former().isEmpty();
    }

    public boolean acceptsLoss() {
        return stored.acceptsLoss();
    }

    public long run() {
        return stored.last();
    }

    public long runId() {
        return stored.ids().getLast();
    }

    /// Returns the sequence number of the oldest stored process run. Other members' reports about earlier runs are
    /// ignored: they are too old to verify, or an operator has accepted the data loss.
    public long first() {
        return stored.first();
    }

    public boolean hasSeen(long run, long id) {
        return run >= stored.first() && run <= stored.last() && stored.ids().get((int) (run - stored.first())) == id;
    }

    /// Gives the current process run a sequence number above `known`, so that other members' reports about earlier
    /// runs are ignored.
    public void skip(long known, RandomGenerator randomness) throws IOException {
        long next = Math.max(known, stored.last()) + 1;
        save(new Stored(
                stored.acceptsLoss(), stored.directoryId(), stored.former(), next, List.of(randomness.nextLong())));
    }

    /// Assigns a new directory id and clears the history after a rollback. `hasCounted` is true if the directory
    /// counted toward a quorum under its current id. Durable on return.
    public void rename(String directoryId, boolean hasCounted, RandomGenerator randomness) throws IOException {
        var former = isRenamed() && !hasCounted ? stored.former() : stored.directoryId();
        save(new Stored(false, directoryId, former, 1, List.of(randomness.nextLong())));
    }

    /// Assigns a new directory id and clears the run history, because the replica's data is discarded deliberately.
    /// Unlike after a rollback, the old id is not saved, since an operator never needs to restore it.
    public void reset(String directoryId, RandomGenerator randomness) throws IOException {
        save(new Stored(false, directoryId, "", 1, List.of(randomness.nextLong())));
    }

    /// Re-enables rollback detection, which was suspended when an operator accepted this directory's data loss.
    /// Called once every other member has responded.
    public void endAcceptance() throws IOException {
        if (acceptsLoss()) save(stored.accepting(false));
    }

    private void save(Stored changed) throws IOException {
        var to = new BigEndianWriter(DuplicatedValue.MAX_BYTES)
                .putByte(VERSION)
                .putByte(changed.acceptsLoss() ? 1 : 0)
                .putText(changed.directoryId())
                .putText(changed.former())
                .putLong(changed.first())
                .putShort(changed.ids().size());
        for (long id : changed.ids()) to.putLong(id);
        file.write(to.written().toArray(ValueLayout.JAVA_BYTE));
        stored = changed;
    }

    private static Stored parse(byte[] bytes) throws IOException {
        try {
            var from = new BigEndianReader(MemorySegment.ofArray(bytes));
            int version = from.getByte();
            if (version != VERSION)
                throw new IOException("the runs file has version " + version + ", expected " + VERSION);
            boolean acceptsLoss = from.getFlag("accepts loss");
            var directoryId = from.getText(Membership.MAX_NAME_BYTES);
            var former = from.getText(Membership.MAX_NAME_BYTES);
            long first = from.getNatural("first run");
            var ids = new ArrayList<Long>();
            for (int left = from.getShort(); left > 0; left--) ids.add(from.getLong());
            from.end();
            return new Stored(acceptsLoss, directoryId, former, first, ids);
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the runs file is damaged: " + e.getMessage(), e);
        }
    }
}
