// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Merges several consecutive runs of the key index into one. Damaged entries are omitted.
///
/// A bucket holds the entries whose hashes end in its number. The entries of an old bucket therefore belong to a few
/// new buckets, whose numbers differ only in their highest bits: each of these has its own region in the new run, and
/// all regions are written in parallel. The old runs are read twice: to count the entries of each region, and to write
/// them.
final class MergedKeys implements RunFile.Content {
    /// The number of entries or empty buckets processed in one step.
    private static final Tunable PIECE_ENTRIES = new Tunable("MergedKeys.PIECE_ENTRIES", 512, 1);

    /// The number of buffers that a merge needs per input file: three for reading, and about two for writing the
    /// output.
    static final int BUFFERS_PER_RUN = 5;

    private static final Tunable MAX_BUFFER_BYTES =
            new Tunable("MergedKeys.MAX_BUFFER_BYTES", 1 << 14, KeyRegion.MIN_PIECE_BYTES);

    private final int bufferBytes;
    private final List<KeySource> sources;
    private final int buckets;
    private final int pieceEntries;
    /// The number of hash buckets in each separately written region of the merged file, which equals the bucket
    /// count of the largest input file.
    private final int width;
    private final long minMillis;
    private final long maxMillis;
    private final int[] counts;
    private List<KeyRegion> regions = List.of();

    // The scan's cursor: the current bucket, the source run, and that run's remaining slots in the bucket.
    private int bucket;
    private int source;
    private int slot;
    private int end;
    private long unread;

    /// Returns the buffer size with which a merge of `runCount` index files uses about `totalBytes`.
    static int bufferBytes(int runCount, long totalBytes, Tuning tuning) {
        return Integer.highestOneBit(Math.clamp(
                totalBytes / runCount / BUFFERS_PER_RUN, KeyRegion.MIN_PIECE_BYTES, tuning.get(MAX_BUFFER_BYTES)));
    }

    MergedKeys(List<KeyRun> runs, int bufferBytes, Tuning tuning) {
        pieceEntries = tuning.get(PIECE_ENTRIES);
        this.bufferBytes = bufferBytes;
        sources = runs.stream()
                .filter(run -> run.count() > 0)
                .map(run -> new KeySource(run, bufferBytes))
                .toList();
        width = sources.stream().mapToInt(KeySource::buckets).max().orElse(1);
        int count = sources.stream().mapToInt(KeySource::count).sum();
        buckets = Math.max(width, KeyRun.bucketsFor(count));
        counts = new int[buckets / width];
        minMillis = runs.stream().mapToLong(KeyRun::minMillis).min().orElse(Long.MAX_VALUE);
        maxMillis = runs.stream().mapToLong(KeyRun::maxMillis).max().orElse(Long.MIN_VALUE);
    }

    @Override
    public int tableBytes() {
        return KeyRun.TABLE_BYTES;
    }

    @Override
    public MemorySegment table() {
        return KeyRun.table(buckets, count(), minMillis, maxMillis);
    }

    private int count() {
        int count = 0;
        for (int one : counts) count += one;
        return count;
    }

    @Override
    public void read(RunWriter out) throws IOException {
        if (bucket == width) readBack(out);
        else if (slot < end) sources.get(source - 1).loadEntry(slot);
        else if (source < sources.size()) sources.get(source).loadBucket(bucketInSource());
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (bucket == width) return unread > 0;
        for (int looked = 0; looked < pieceEntries && bucket < width && isNextLoaded(); looked++) {
            if (slot < end) lookAtNext(sources.get(source - 1));
            else if (source < sources.size()) enter(sources.get(source));
            else nextBucket(out);
        }
        return true;
    }

    private boolean isNextLoaded() {
        if (slot < end) return sources.get(source - 1).hasEntry(slot);
        return source == sources.size() || sources.get(source).hasBucket(bucketInSource());
    }

    private int bucketInSource() {
        return bucket & (sources.get(source).buckets() - 1);
    }

    private void enter(KeySource run) {
        int there = bucketInSource();
        slot = run.firstSlot(there);
        end = run.firstSlot(there + 1);
        source++;
    }

    private void lookAtNext(KeySource run) throws IOException {
        int at = run.indexOf(slot++);
        var words = run.words();
        int there = KeyRun.bucket(words[at], buckets);
        if ((there & (width - 1)) != bucket || !KeyEntries.isSound(words, at)) return;
        int region = there / width;
        if (regions.isEmpty()) counts[region]++;
        else regions.get(region).add(words, at);
    }

    private void nextBucket(RunWriter out) throws IOException {
        source = 0;
        bucket++;
        if (bucket < width) {
            for (var region : regions) region.nextBucket();
        } else if (regions.isEmpty()) {
            regions = KeyRegion.of(counts, width, out, bufferBytes);
            bucket = 0;
        } else {
            for (var region : regions) region.end();
            endDirectory(out.part(4L * buckets, 4));
            unread = KeyRun.entriesAt(buckets) + (long) count() * KeyEntries.BYTES;
        }
    }

    /// Writes the final element of the hash bucket directory: the entry index at which the last bucket ends.
    private void endDirectory(RunWriter last) throws IOException {
        last.next(4).set(RunFile.INT, 0, count());
        last.end();
    }

    /// Reads the next chunk of the merged file to compute its checksum. The file
    /// was written out of order, so the checksum needs this separate pass.
    private void readBack(RunWriter out) throws IOException {
        int bytes = (int) Math.min(unread, RunWriter.PIECE_BYTES);
        if (bytes > 0) out.readBack(bytes);
        unread -= bytes;
    }
}
