// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Index of message keys: from a string (RocketMQ: `topic#key`) to positions, newest first (RocketMQ: `IndexFile`).
///
/// Messages are added as in `ConsumeQueues`. Owned by the shard's lane. Only a hash of the key is kept, so a
/// hit may belong to another key, and the caller compares with the message.
///
/// Adding a key stores four words. Once enough have accumulated they are written, in steps, as one file
/// of hash buckets. A query searches memory and then one bucket in each file whose store times match. A `KeySearch`
/// continues with the kept messages outside the log.
public final class KeyIndex extends RunIndex {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);
    private static final String DIRECTORY = "keys";
    private static final int MAGIC = 0x54524A4B;

    /// A possible occurrence of the key: the message at `position` in the record at `record`.
    public record Hit(long record, long position, long storeMillis) {}

    /// The parameters of a search by key hash. It returns at most `maxCount` messages, which must have a store time
    /// in `[beginMillis, endMillis]` and lie at or above `startPosition` in the log.
    public record Query(long hash, int maxCount, long beginMillis, long endMillis, long startPosition) {
        public boolean wants(Hit hit) {
            return hit.storeMillis() >= beginMillis && hit.storeMillis() <= endMillis && hit.record() >= startPosition;
        }

        Query from(long position) {
            return position <= startPosition ? this : new Query(hash, maxCount, beginMillis, endMillis, position);
        }
    }

    private final ArrayList<KeyRun> runs = new ArrayList<>();
    private final RowBlocks blocks = new RowBlocks(KeyEntries.WORDS, tuning);
    /// The entries that have not been written to an index file yet.
    private final KeyEntries pending = new KeyEntries(blocks);

    private final RowBlocks stagedBlocks = new RowBlocks(KeyEntries.WORDS, tuning);
    /// The entries of a batch that is not part of the index yet.
    private final KeyEntries staged = new KeyEntries(stagedBlocks);

    private int mergeBufferBytes;
    private long startPosition;
    private OlderKeys older = OlderKeys.NONE;

    private KeyIndex(RunFiles files, IndexConfig config, IndexMemory memory, Consumer<IOException> failed)
            throws IOException {
        super(files, config, memory, KeyEntries.BYTES, failed);
        for (var file : files.runs()) runs.add(new KeyRun(file, tuning));
    }

    /// Opens the index on the disk and drops incomplete index files. `failed` is called once if the disk fails: the
    /// node must then stop.
    public static KeyIndex open(
            StorageContext context, IndexConfig config, IndexMemory memory, Consumer<IOException> failed)
            throws IOException {
        var files = RunFiles.open(context, DIRECTORY, MAGIC, KeyRun::dataBytes, failed);
        return new KeyIndex(files, config, memory, failed);
    }

    @Override
    int unstoredCount() {
        return pending.count();
    }

    @Override
    long unstoredBytes() {
        return blocks.usedBytes() + (long) pending.count() * PendingKeys.SORT_BYTES;
    }

    @Override
    void account() {
        long merging = (long) merger.sourceCount() * MergedKeys.BUFFERS_PER_RUN * mergeBufferBytes;
        long writing =
                writerBytes() + (next.isBegun() ? PendingKeys.bufferBytes(next.entries(), config.stepEntries()) : 0);
        long entries = unstoredBytes() + blocks.trimSpare(maxUnstoredBytes()) + stagedBlocks.usedBytes();
        memory.set(0, entries + merging + writing);
    }

    @Override
    RunFile.Content merged(List<RunFile> old) {
        mergeBufferBytes = MergedKeys.bufferBytes(old.size(), memory.allowanceBytes() - maxUnstoredBytes(), tuning);
        return new MergedKeys(
                runs.stream().filter(run -> old.contains(run.file())).toList(), mergeBufferBytes, tuning);
    }

    @Override
    void replaced(List<RunFile> old, RunFile file) throws IOException {
        int first = 0;
        while (!old.contains(runs.get(first).file())) first++;
        runs.removeIf(run -> old.contains(run.file()));
        runs.add(first, new KeyRun(file, tuning));
    }

    /// Adds one key of a message, given as its `KeyHash`.
    public void append(long hash, long record, long messagePosition, long storeMillis) {
        pending.add(hash, record, messagePosition, storeMillis);
    }

    /// Sets a key of a batch aside. No search and no index file includes it before `appendStaged`.
    public void stage(long hash, long record, long messagePosition, long storeMillis) {
        staged.add(hash, record, messagePosition, storeMillis);
    }

    /// Adds the staged keys like `append`.
    public void appendStaged() {
        pending.addAll(staged);
    }

    public void clearStaged() {
        staged.truncateTo(0);
        stagedBlocks.trimSpare(0);
    }

    @Override
    void begin() throws IOException {
        next.begin(position, pending.count(), new PendingKeys(pending, config.stepEntries()));
    }

    @Override
    void written(RunFile run) throws IOException {
        runs.add(new KeyRun(run, tuning));
        pending.dropFirst(next.entries());
    }

    /// Returns at most `maxCount` hits with a store time in `[beginMillis, endMillis]`, newest first.
    ///
    /// It may read every index file, and starts over after a cold read. A `search` does neither in one step.
    public List<Hit> query(String key, int maxCount, long beginMillis, long endMillis) throws IOException {
        return allInLog(search(key, maxCount, beginMillis, endMillis, startPosition));
    }

    /// Works like `query`, but reads only the index files of records at or above the position `start`.
    public List<Hit> queryFrom(String key, int maxCount, long start) throws IOException {
        return allInLog(search(key, maxCount, 0, Long.MAX_VALUE, start));
    }

    private static List<Hit> allInLog(KeySearch search) throws IOException {
        search.searchLog(Integer.MAX_VALUE);
        return search.found();
    }

    /// Sets the key index of the messages retained in separate files below the log's start.
    public void setOlderKeys(OlderKeys keys) {
        older = keys;
    }

    /// Starts an incremental search of both the log and the messages retained beyond it, limited to records at or
    /// above `start`.
    public KeySearch search(String key, int maxCount, long beginMillis, long endMillis, long start) {
        return new KeySearch(this, older, new Query(KeyHash.of(key), maxCount, beginMillis, endMillis, start));
    }

    /// Returns whether an index file has this hash for a record below the position `below`, with a store time of at
    /// least `beginMillis`. The entries in memory are not searched, because that takes a pass over all of them.
    public boolean filesContain(long hash, long beginMillis, long below) throws IOException {
        var query = new Query(hash, 1, beginMillis, Long.MAX_VALUE, startPosition);
        var search = new KeySearch(this, OlderKeys.NONE, query).below(Math.min(below, files.position()));
        return !allInLog(search).isEmpty();
    }

    /// Passes the hashes of about `maxCount` entries in memory to `each`, from the position `below` downwards and
    /// until one is older than `beginMillis`. Returns the position from which all have been passed.
    public long readUnwritten(long below, long beginMillis, int maxCount, LongConsumer each) {
        long reached = below;
        int last = pending.countBelow(below) - 1;
        for (int i = last; i >= 0 && pending.storeMillis(i) >= beginMillis; i--) {
            if (last - i >= maxCount && pending.position(i) < reached) break;
            each.accept(pending.hash(i));
            reached = pending.position(i);
        }
        return reached;
    }

    /// Returns an upper bound for the store times of the messages below the position `below`.
    public long newestMillisBelow(long below) {
        int count = pending.countBelow(below);
        long newest = count == 0 ? Long.MIN_VALUE : pending.storeMillis(count - 1);
        for (var run : runs) if (run.file().from() < below) newest = Math.max(newest, run.maxMillis());
        return newest;
    }

    long startPosition() {
        return startPosition;
    }

    /// Adds the in-memory hits in records below the position `below` to `found`.
    void queryPending(Query query, long below, List<Hit> found) {
        for (int i = pending.count() - 1; i >= 0 && found.size() < query.maxCount(); i--)
            if (pending.hash(i) == query.hash() && pending.record(i) < below && query.wants(pending.hit(i)))
                found.add(pending.hit(i));
    }

    /// Returns the newest `maxCount` index files that may have hits below the position `below`, newest first.
    List<KeyRun> runsFor(Query query, long below, int maxCount) {
        return runs.reversed().stream()
                .filter(run ->
                        run.file().from() < below && run.file().to() > query.startPosition() && run.mayMatch(query))
                .limit(maxCount)
                .toList();
    }

    @Override
    public void deleteBelow(long below) throws IOException {
        startPosition = Math.max(startPosition, below);
        if (files.wouldDeleteBelow(below)) merger.abort();
        files.deleteBelow(below);
        runs.removeIf(run -> run.file().isClosed());
    }

    @Override
    public void truncateAfter(long cut) throws IOException {
        if (cut >= position) return;
        LOG.warn("key index truncated at={} from={}", cut, position);
        next.abort();
        merger.abort();
        int kept = pending.count();
        while (kept > 0 && pending.record(kept - 1) >= cut) kept--;
        pending.truncateTo(kept);
        boolean changed = false;
        position = cut;
        while (files.position() > cut) {
            pending.truncateTo(0);
            var run = runs.removeLast();
            // Keys that do not fit in memory are added again from the log.
            if (fitsInMemory(run.count())) run.copyBelow(cut, pending);
            else position = Math.min(cut, run.file().from());
            files.dropLast();
            changed = true;
        }
        if (changed) files.fsyncNames();
        startPosition = Math.min(startPosition, position);
    }

    /// Resets the index to empty at `start`.
    public void resetTo(long start) throws IOException {
        next.abort();
        merger.abort();
        pending.truncateTo(0);
        runs.clear();
        startPosition = start;
        position = start;
        files.resetTo(start, new PendingKeys(pending, config.stepEntries()));
        for (var file : files.runs()) runs.add(new KeyRun(file, tuning));
    }

    /// Mixes the bits so that each input bit affects every output bit (the finalizer of SplitMix64).
    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
