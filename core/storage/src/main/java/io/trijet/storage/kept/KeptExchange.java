// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.storage.CommitLog;
import io.trijet.storage.StorageContext;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends kept files to another replica, and receives them: whole files, one after another, oldest first.
///
/// Owned by the shard's lane. A received file is valid once it is durable, so after a crash the transfer restarts at
/// the beginning of the unfinished file. For a repair, files are received as `PeerCopies` instead.
public final class KeptExchange {
    private static final Logger LOG = LoggerFactory.getLogger(KeptExchange.class);
    /// The temporary name of a file that is being taken.
    static final String NAME = "taking";

    private static final long NO_FILE = -1;

    private final StorageContext context;
    private final CommitLog log;
    private final KeptMessages kept;
    private final Shard shard;
    private final Consumer<IOException> failed;
    /// Null while no file is being taken.
    private @Nullable Taking taking;

    private long takenTo;

    /// The shard that messages are kept of.
    public interface Shard {
        /// Messages of these topics came from another member, or were deleted to be fetched again.
        void taken(Set<String> topics);

        /// True if what must be kept of records below `position` is in files, although the log may still have
        /// them. Otherwise it will be, if this is possible: ask again later.
        /// `isCurrent`: this member leads, and lacks nothing.
        boolean isSharedBelow(long position, boolean isCurrent) throws IOException;

        /// A record of the log that must be kept and cannot be read. Others may have kept it already, and deleted
        /// it from their logs.
        Optional<Long> unreadable();
    }

    /// What has become of a piece.
    public enum Taken {
        /// The next one can be asked for.
        PIECE,
        /// It was the last one of a file, which is durable.
        FILE,
        /// It was the last one of a file, which is not as it was written.
        DAMAGED,
        /// The disk has no room for the file.
        NO_ROOM
    }

    /// What a file is taken for.
    private sealed interface Purpose {
        /// It takes the place of all that is kept here from `from` on, up to its own end.
        record Replace(long from, boolean isLastChance) implements Purpose {}

        /// Damaged files in this range are repaired with it.
        record Repair(Damaged range) implements Purpose {}
    }

    /// A file on its way.
    private static final class Taking {
        final KeptFetchResponse.Piece first;
        final DiskFile file;
        final KeptCheck check;
        /// The file is closed when its fsync completes.
        boolean isEnding;

        Taking(KeptFetchResponse.Piece first, DiskFile file) {
            this.first = first;
            this.file = file;
            check = new KeptCheck(first.total());
        }

        boolean isNext(KeptFetchResponse.Piece piece) {
            return first.file() == piece.file() && first.total() == piece.total() && check.position() == piece.offset();
        }

        void write(KeptFetchResponse.Piece piece) throws IOException {
            file.write(check.position(), piece.bytes());
            check.add(piece.bytes());
        }
    }

    /// `failed` is called once if the disk fails: the node must end.
    public KeptExchange(
            StorageContext context, CommitLog log, KeptMessages kept, Shard shard, Consumer<IOException> failed) {
        this.context = context;
        this.log = log;
        this.kept = kept;
        this.shard = shard;
        this.failed = failed;
    }

    // ---- Giving

    /// What comes next: a file, at most `maxBytes` of it, if there is one. `isCurrent`: no log is more recent.
    public KeptFetchResponse after(KeptFetchRequest ask, int maxBytes, boolean isCurrent) throws IOException {
        if (ask.point().record() >= log.writtenEnd()) return new KeptFetchResponse.Whole(0);
        return next(ask, maxBytes, isCurrent);
    }

    /// Like [#after], for a member that copies this log and knows no later term. Only then does a record beyond the
    /// end of this log belong to a lost history.
    public KeptFetchResponse forFollower(KeptFetchRequest ask, int maxBytes) throws IOException {
        return ask.until() <= log.writtenEnd() ? next(ask, maxBytes, true) : after(ask, maxBytes, true);
    }

    private KeptFetchResponse next(KeptFetchRequest ask, int maxBytes, boolean isCurrent) throws IOException {
        if (isIncomplete()) return new KeptFetchResponse.Whole(0);
        if (ask.point().record() >= 0 && kept.isAwaited(ask.point().record())) return new KeptFetchResponse.Whole(0);
        if (!isKnown(ask.point()))
            return isDamagedAt(ask.point().record()) ? new KeptFetchResponse.Whole(0) : new KeptFetchResponse.Unknown();
        for (var next : kept.files()) {
            if (next.to() <= ask.point().end() || isReplaced(next)) continue;
            boolean isSame = next.sequence() == ask.file() && ask.offset() < next.bytes();
            long from = isSame ? ask.offset() : 0;
            return kept.piece(next, from, maxBytes)
                    .<KeptFetchResponse>map(
                            bytes -> new KeptFetchResponse.Piece(next.sequence(), next.bytes(), from, bytes))
                    .orElse(new KeptFetchResponse.Whole(0));
        }
        return new KeptFetchResponse.Whole(shard.isSharedBelow(ask.until(), isCurrent) ? ask.until() : 0);
    }

    /// True if other files have all its messages. Files are sent whole, so it would replace those at the receiver.
    private static boolean isReplaced(KeptFile file) {
        return !file.isArchived() && file.extents().stream().allMatch(extent -> extent.end() <= extent.firstOffset());
    }

    /// True if the record is here as well, with the same checksum, which covers those of all records before it.
    private boolean isKnown(KeptPoint point) {
        if (point.record() < 0) return true;
        if (!log.holds(point.record())) return false;
        try (var view = log.peek(point.record(), RecordLayout.HEADER_BYTES)) {
            return view.bytes().byteSize() == RecordLayout.HEADER_BYTES
                    && RecordLayout.position(view.bytes(), 0) == point.record()
                    && RecordLayout.crc(view.bytes(), 0) == point.crc();
        }
    }

    /// True if this member cannot determine which record it has there.
    private boolean isDamagedAt(long position) {
        return kept.fileAt(position).filter(kept.damage()::has).isPresent();
    }

    // ---- Repairing

    /// The ranges of the kept files that are damaged, oldest first.
    public List<Damaged> damagedFiles() {
        return kept.damage().damaged().stream()
                .map(file -> new Damaged(file.from(), file.to()))
                .toList();
    }

    /// True if a damaged file in this range cannot be written again with what is here.
    public boolean needsCopies(Damaged range) {
        return kept.damage().damaged().stream()
                .anyMatch(file -> range.overlaps(new Damaged(file.from(), file.to()))
                        && kept.damage().isStalled(file));
    }

    /// Takes a piece of a file that may have what is unreadable in this range, whether it is damaged or not.
    public void takeCopy(KeptFetchResponse.Piece piece, Damaged range, Consumer<Taken> outcome) throws IOException {
        take(piece, new Purpose.Repair(range), outcome);
    }

    /// The copies from one member have arrived: the repair is retried.
    public void copiesTaken(Damaged range) {
        kept.damage().resume(range.from, range.to);
    }

    /// Deletes the copies: the repair is done, or has failed with them.
    public void deleteCopies() throws IOException {
        kept.peerCopies().clear();
    }

    /// A second proof that this member has the same log, for a member whose copy of the last kept record is damaged
    /// or deleted: the log's first record.
    public Optional<KeptPoint> pointOfLog(long end) {
        long first = log.startPosition();
        if (first >= log.writtenEnd()) return Optional.empty();
        try (var view = log.peek(first, RecordLayout.HEADER_BYTES)) {
            return view.bytes().byteSize() < RecordLayout.HEADER_BYTES
                    ? Optional.empty()
                    : Optional.of(new KeptPoint(end, first, RecordLayout.crc(view.bytes(), 0)));
        }
    }

    // ---- Taking

    /// How far this member has what must be kept.
    public KeptPoint point() {
        return kept.point();
    }

    /// Where the range of the last file begins. Empty if there is none, or if it is archived.
    public Optional<Long> lastFileStart() {
        if (kept.isEmpty()) return Optional.empty();
        var last = kept.files().getLast();
        return last.isArchived() ? Optional.empty() : Optional.of(last.from());
    }

    /// From the end of the files up to a record of the log that must be kept and cannot be read. Another member's files
    /// for it are to be taken in order, because all that lies before the last file's end counts as kept.
    public Optional<Damaged> damaged() {
        long keptTo = Math.max(
                log.startPosition(), kept.isEmpty() ? 0 : kept.files().getLast().to());
        return shard.unreadable().map(record -> new Damaged(Math.min(keptTo, record), record + 1));
    }

    /// Kept messages of records in `[from, to)`.
    public record Damaged(long from, long to) {
        public boolean overlaps(Damaged other) {
            return from < other.to && other.from < to;
        }
    }

    /// End of the range that the last file covers that was taken.
    public long takenTo() {
        return takenTo;
    }

    /// For what comes after `point`: the next piece of a file that is being taken, or a new one.
    public KeptFetchRequest ask(KeptPoint point, long until) {
        var now = taking;
        return now == null
                ? new KeptFetchRequest(point, until, NO_FILE, 0)
                : new KeptFetchRequest(point, until, now.first.file(), now.check.position());
    }

    /// True if this member does not have everything that must be kept: its log has passed over something.
    public boolean isIncomplete() {
        return kept.isIncomplete();
    }

    /// The log is to begin further on than retention has come here. Durable on return.
    public void passedOver() throws IOException {
        kept.markIncomplete(true);
    }

    /// Everything is here that must be kept of records below the log's start. Durable on return.
    public void complete() throws IOException {
        kept.markIncomplete(false);
    }

    /// Deletes what is kept here: it is of another log.
    public void clear() throws IOException {
        forget();
        var topics = new TreeSet<String>();
        kept.files().forEach(file -> topics.addAll(file.topics()));
        kept.clear();
        if (!topics.isEmpty()) shard.taken(topics);
    }

    /// Receives a piece of the file that follows the position `from`. A damaged file is accepted only if
    /// `isLastChance`: most of it can be read, and it is recorded as damaged. Reports the outcome immediately, or
    /// when a whole file is durable.
    public void take(KeptFetchResponse.Piece piece, long from, boolean isLastChance, Consumer<Taken> outcome)
            throws IOException {
        take(piece, new Purpose.Replace(from, isLastChance), outcome);
    }

    private void take(KeptFetchResponse.Piece piece, Purpose purpose, Consumer<Taken> outcome) throws IOException {
        var now = taking;
        if (now == null || !now.isNext(piece)) {
            forget();
            if (piece.offset() > 0) {
                outcome.accept(Taken.PIECE);
                return;
            }
            if (!log.hasSpare(piece.total())) {
                outcome.accept(Taken.NO_ROOM);
                return;
            }
            kept.disk().delete(NAME);
            taking = now = new Taking(piece, kept.disk().create(NAME, 0));
        }
        now.write(piece);
        if (now.check.isDone()) end(now, purpose, outcome);
        else outcome.accept(Taken.PIECE);
    }

    private void end(Taking whole, Purpose purpose, Consumer<Taken> outcome) {
        whole.isEnding = true;
        whole.file.fsync(
                context.lane(),
                Fsynced.then(
                        () -> {
                            whole.file.close();
                            if (taking != whole) return;
                            taking = null;
                            var file = KeptFile.open(kept.disk(), NAME, kept.tuning());
                            if (file.isPresent()) use(file.get(), whole.check, purpose, outcome);
                            else outcome.accept(Taken.DAMAGED);
                        },
                        failed));
    }

    private void use(KeptFile file, KeptCheck check, Purpose purpose, Consumer<Taken> outcome) throws IOException {
        var fault = check.fault(file.shape(), kept.indexChecksum(file));
        switch (purpose) {
            case Purpose.Replace(long from, boolean isLastChance) -> {
                if (fault.isEmpty() || isLastChance) name(from, fault, outcome);
                else outcome.accept(Taken.DAMAGED);
            }
            case Purpose.Repair(var range) -> {
                if (fault.isEmpty() && isIndexOf(file, range)) {
                    name(file.from(), fault, outcome);
                    return;
                }
                kept.peerCopies().add(NAME);
                takenTo = file.to();
                outcome.accept(Taken.FILE);
            }
        }
    }

    /// True if the file and the damaged one are the index of the same object, which is the same on all replicas.
    private boolean isIndexOf(KeptFile file, Damaged range) {
        return kept.indexChecksum(file).isPresent()
                && kept.fileAt(range.from)
                        .filter(own -> own.isArchived() && own.shape().equals(file.shape()))
                        .isPresent();
    }

    private void name(long from, Optional<String> fault, Consumer<Taken> outcome) throws IOException {
        var name = kept.nextName();
        kept.disk().rename(NAME, name);
        kept.disk()
                .fsyncNames(
                        context.lane(),
                        Fsynced.then(
                                () -> {
                                    add(name, from, fault);
                                    outcome.accept(Taken.FILE);
                                },
                                failed));
    }

    private void add(String name, long from, Optional<String> fault) throws IOException {
        var file = kept.openWritten(name);
        kept.add(file, Math.min(from, file.from()));
        fault.ifPresent(why -> kept.damage().found(file, "it arrived damaged from every member: " + why));
        takenTo = file.to();
        shard.taken(file.topics());
        LOG.info("kept messages received from={} to={} bytes={} file={}", file.from(), file.to(), file.bytes(), name);
    }

    /// What is being taken is void.
    public void forget() {
        var now = taking;
        taking = null;
        if (now == null || now.isEnding) return;
        try {
            now.file.close();
        } catch (IOException e) {
            LOG.warn("closing a file of kept messages failed why={}", e.toString());
        }
    }
}
