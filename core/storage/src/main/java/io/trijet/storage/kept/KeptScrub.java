// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Clock;
import io.trijet.storage.DamagedRange;
import io.trijet.storage.ScrubbedFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Detects damage in kept files by their checksums: in the steps of the log's scrubber, and in data that is being read
/// for other members anyway.
///
/// Owned by the shard's lane.
final class KeptScrub implements ScrubbedFiles {
    /// The minimum interval between urgent checks of one file. Any client can trigger one by requesting a
    /// nonexistent message id.
    private static final long SUSPECT_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

    private final Clock clock;
    private final KeptMessages kept;
    /// The scan of the file that the current pass has reached; empty once the pass is done.
    private final ArrayDeque<Scan> pass = new ArrayDeque<>();
    private final ArrayDeque<Scan> suspects = new ArrayDeque<>();
    /// The time at which each file was last reported as suspect, keyed by file name.
    private final Map<String, Long> suspectedNanos = new HashMap<>();
    /// The verification progress of each file that other replicas are fetching, keyed by file name.
    private final Map<String, KeptCheck> transfers = new HashMap<>();

    /// The position at which the files ended when the current pass began.
    private long passEnd;

    private Runnable whenSuspected = () -> {};

    private record Scan(KeptFile file, KeptCheck check) {
        Scan(KeptFile file) {
            this(file, new KeptCheck(file.bytes()));
        }
    }

    KeptScrub(Clock clock, KeptMessages kept) {
        this.clock = clock;
        this.kept = kept;
    }

    @Override
    public void onSuspect(Runnable listener) {
        whenSuspected = listener;
    }

    /// Schedules an urgent check of the file after a read failure that suggests it may be corrupt.
    void suspect(KeptFile file) {
        var last = suspectedNanos.get(file.name());
        if (last != null && clock.nanos() - last < SUSPECT_EVERY_NANOS) return;
        if (suspects.stream().anyMatch(scan -> scan.file.equals(file))) return;
        suspectedNanos.put(file.name(), clock.nanos());
        suspects.add(new Scan(file));
        whenSuspected.run();
    }

    @Override
    public boolean hasSuspects() {
        return !suspects.isEmpty();
    }

    @Override
    public void beginPass() {
        pass.clear();
        passEnd = kept.files().end();
        continuePassAt(0);
    }

    private void continuePassAt(long position) {
        for (var file : kept.files().from(position, 1)) if (file.from() < passEnd) pass.add(new Scan(file));
    }

    @Override
    public boolean isPassDone() {
        return pass.isEmpty();
    }

    @Override
    public long checkNext(MemorySegment buffer) {
        boolean isOfPass = !hasSuspects();
        var scans = isOfPass ? pass : suspects;
        var scan = scans.peek();
        if (scan == null) return 0;
        long bytes = kept.damage().has(scan.file) ? 0 : read(scan, buffer);
        if (!scan.check.isDone() && !kept.damage().has(scan.file)) return bytes;
        scans.remove();
        if (isOfPass) continuePassAt(scan.file.to());
        return bytes;
    }

    private long read(Scan scan, MemorySegment buffer) {
        var file = scan.file;
        long offset = scan.check.position();
        var piece = buffer.asSlice(0, Math.min(buffer.byteSize(), file.bytes() - offset));
        try {
            var reader = kept.reader(file);
            if (offset == 0) reader.checkSize();
            reader.read(offset, piece);
            add(file, scan.check, piece);
        } catch (IOException e) {
            kept.damage().found(file, KeptFault.unreadable(offset, e).message());
        }
        return piece.byteSize();
    }

    private void add(KeptFile file, KeptCheck check, MemorySegment piece) {
        check.add(piece);
        if (!check.isDone()) return;
        check.fault(file.shape(), kept.indexChecksum(file.shape(), file.isArchived()))
                .ifPresent(why -> kept.damage().found(file, why.message()));
    }

    /// Verifies a chunk, starting at `offset`, that is about to be sent. Replicas fetch a file sequentially, so any
    /// damage is known before its last chunk is sent.
    void sending(KeptFile file, long offset, MemorySegment bytes) {
        if (offset == 0) transfers.computeIfAbsent(file.name(), _ -> new KeptCheck(file.bytes()));
        var check = transfers.get(file.name());
        if (check == null || check.position() < offset) return;
        add(file, check, bytes.asSlice(Math.min(bytes.byteSize(), check.position() - offset)));
        if (check.isDone()) transfers.remove(file.name());
    }

    /// Returns true if a replica has begun to fetch the file, and has not reached its end.
    boolean isBeingSent(KeptFile file) {
        return transfers.containsKey(file.name());
    }

    /// Cancels all checks of a file that was removed.
    void forget(KeptFile file) {
        if (pass.removeIf(scan -> scan.file.equals(file))) continuePassAt(file.to());
        suspects.removeIf(scan -> scan.file.equals(file));
        suspectedNanos.remove(file.name());
        transfers.remove(file.name());
    }

    @Override
    public List<DamagedRange> damage() {
        return kept.damage().ranges();
    }
}
