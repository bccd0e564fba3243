// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Metadata of the log: where it begins, where each term begins, and when each segment was sealed.
///
/// Owned by the log's lane. Invariant: the stored metadata, with the `RecentTerms` in the durable mark, is exact below
/// the mark; above it recovery finds the terms in the records. It is therefore saved before the mark moves, and never
/// during an append. While the disk is full the mark carries what could not be stored. Seal times may be lost; the
/// segment then counts as sealed at the next start.
final class LogHistory {
    static final String NAME = "history";

    private static final int FORMAT = 1;

    private final StoredValue stored;
    private final SealTimes sealTimes;

    private LogPoint base;
    private final ArrayList<TermStart> terms = new ArrayList<>();
    private List<TermStart> published = List.of();
    private boolean changed;
    /// The position from which term starts have not been saved yet; `Long.MAX_VALUE` if all are saved.
    private long unstoredFrom = Long.MAX_VALUE;

    private long saveCount;
    private long sealCount;
    private long savedSealCount;

    /// Identifies a state of the history by the numbers of calls to `save` and `sealed` that have changed it.
    record Version(long saveCount, long sealCount) {}

    private LogHistory(StoredValue stored, LogPoint base, SealTimes sealTimes) {
        this.stored = stored;
        this.base = base;
        this.sealTimes = sealTimes;
    }

    /// Stores the history of an empty log if there is none. Durable on return.
    static void format(StoredValue stored, LogPoint base, Clock clock) throws IOException {
        if (stored.read().isPresent()) return;
        var history = new LogHistory(stored, base, new SealTimes(clock));
        history.changed(base.position());
        history.save();
    }

    static LogHistory load(StoredValue stored, Clock clock) throws IOException {
        var in = read(stored);
        var history = new LogHistory(stored, point(in), new SealTimes(clock));
        for (int left = in.getInt(); left > 0; left--) history.terms.add(new TermStart(in.getLong(), in.getLong()));
        for (int left = in.getInt(); left > 0; left--) history.sealTimes.stored(in.getLong(), in.getLong());
        history.published = List.copyOf(history.terms);
        return history;
    }

    /// Returns the term, end position and checksum of the record just before the log's first record.
    static LogPoint baseIn(StoredValue stored) throws IOException {
        return point(read(stored));
    }

    private static ByteBuffer read(StoredValue stored) throws IOException {
        var bytes = stored.read()
                .orElseThrow(
                        () -> new IOException("file " + NAME + " does not exist: this directory was never formatted"));
        var in = ByteBuffer.wrap(bytes);
        int format = in.getInt();
        if (format != FORMAT)
            throw new IOException(
                    "file " + NAME + " has format " + format + ", but this version reads format " + FORMAT);
        return in;
    }

    private static LogPoint point(ByteBuffer in) {
        return new LogPoint(in.getLong(), in.getLong(), in.getInt());
    }

    /// Returns true if there are unsaved changes other than new seal times.
    boolean isChanged() {
        return changed || sealTimes.isOutdated();
    }

    boolean hasNewSealTimes() {
        return savedSealCount < sealCount;
    }

    Version version() {
        return new Version(saveCount, sealCount);
    }

    /// Notes that the file holds the seal times of `version`.
    void sealTimesSaved(Version version) {
        savedSealCount = version.sealCount();
    }

    /// Returns the unsaved term starts below `position`, or empty if all are saved.
    Optional<RecentTerms> unstoredBelow(long position) {
        if (unstoredFrom >= position) return Optional.empty();
        var starts = new ArrayList<TermStart>();
        for (var start : terms) if (start.position() >= unstoredFrom && start.position() < position) starts.add(start);
        return Optional.of(new RecentTerms(unstoredFrom, starts));
    }

    /// Merges in the recent term start positions that were saved in the `DurableMark` file because the disk was too
    /// full to save this history.
    void adopt(RecentTerms recent) {
        terms.removeIf(start -> start.position() >= recent.from());
        terms.addAll(recent.starts());
        changed(recent.from());
    }

    /// Returns true if the disk has room for a new version of the file. A failed write would stop the node.
    boolean fitsOn(Disk disk) throws IOException {
        return disk.hasRoom(DiskPurpose.METADATA, encodedBytes());
    }

    /// Saves the history if it has changed. Durable on return.
    void save() throws IOException {
        if (!isChanged() && !hasNewSealTimes()) return;
        saveCount++;
        stored.write(encode());
        changed = false;
        savedSealCount = sealCount;
        unstoredFrom = Long.MAX_VALUE;
    }

    private int encodedBytes() {
        return 4 + 20 + 4 + 16 * terms.size() + 4 + 16 * sealTimes.count();
    }

    /// Returns the value of the file, which the caller must store.
    byte[] encode() {
        var out = ByteBuffer.allocate(encodedBytes());
        out.putInt(FORMAT).putLong(base.term()).putLong(base.position()).putInt(base.chain());
        out.putInt(terms.size());
        for (var term : terms) out.putLong(term.term()).putLong(term.position());
        sealTimes.store(out.putInt(sealTimes.count()));
        return out.array();
    }

    /// Returns the term, end position and checksum of the record just before the log's first record.
    LogPoint base() {
        return base;
    }

    List<TermStart> terms() {
        return published;
    }

    /// Returns the last record's term.
    long lastTerm() {
        return terms.isEmpty() ? base.term() : terms.getLast().term();
    }

    /// Returns the term of the record that ends at `position`.
    long termBefore(long position) {
        if (position == base.position()) return base.term();
        int count = countTermsBelow(position);
        return count == 0 ? base.term() : terms.get(count - 1).term();
    }

    /// Returns the number of terms that begin below `position`. Several terms can begin at the log's start.
    private int countTermsBelow(long position) {
        int low = 0;
        for (int high = terms.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (terms.get(middle).position() < position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    /// Notes a record's term and position; only the first record of each term matters.
    void note(long term, long position) {
        assert term >= lastTerm() : "term " + term + " after " + lastTerm();
        if (!terms.isEmpty() && terms.getLast().term() == term) return;
        terms.add(new TermStart(term, position));
        changed(position);
    }

    /// Records the current time as the segment's seal time.
    void sealed(long segmentStart) {
        sealTimes.sealed(segmentStart);
        sealCount++;
    }

    SealTimes sealTimes() {
        return sealTimes;
    }

    /// Truncates the history at `position`. The segment that starts at `openSegment` contains the new end and is no
    /// longer sealed.
    void truncateTo(long position, long openSegment) {
        assert position >= base.position() : "truncation at " + position + " below the start " + base;
        sealTimes.forgetFrom(openSegment);
        changed = true;
        if (terms.removeIf(start -> start.position() >= position && start.term() > base.term())) changed(position);
    }

    /// Advances the log's start to `point`. The term at that point keeps its original start position, even if that
    /// is below `point`.
    void beginAt(LogPoint point, long firstSegment) {
        assert point.position() > base.position() : "new start " + point + " is not above " + base;
        base = point;
        terms.subList(0, Math.max(0, countTermsBelow(point.position() + 1) - 1)).clear();
        sealTimes.forgetBelow(firstSegment);
        changed(0);
    }

    /// Resets the history for an empty log that starts at `point`. The term of that point is listed although the
    /// log has no record of it. Replicas compare their term lists to find where their logs match, which would fail
    /// with an empty list.
    void resetTo(LogPoint point) {
        base = point;
        terms.clear();
        if (point.term() > 0) terms.add(new TermStart(point.term(), point.position()));
        sealTimes.forgetFrom(0);
        changed(0);
    }

    private void changed(long from) {
        changed = true;
        unstoredFrom = Math.min(unstoredFrom, from);
        published = List.copyOf(terms);
    }
}
