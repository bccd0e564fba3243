// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An index with its recent entries in memory and all others in runs on disk.
///
/// Once enough entries have accumulated in memory they are written as the next run; runs are merged as they accumulate.
/// "Enough" is the lower of `IndexConfig` and what the allowance in `IndexMemory` holds.
abstract class RunIndex implements LogIndex {
    private static final Logger LOG = LoggerFactory.getLogger(RunIndex.class);

    final StorageContext context;
    final RunFiles files;
    final RunMerger merger;
    final PendingRun next;
    final IndexConfig config;
    final Tuning tuning;
    final IndexMemory.Portion memory;
    private final int entryBytes;
    long position;

    /// Creates an index whose entries take `entryBytes` each on disk. `failed` is called once if the disk fails.
    RunIndex(RunFiles files, IndexConfig config, IndexMemory memory, int entryBytes, Consumer<IOException> failed) {
        context = files.context();
        this.files = files;
        this.config = config;
        this.tuning = context.tuning();
        this.memory = memory.open();
        this.entryBytes = entryBytes;
        merger = new RunMerger(context, files, this, failed);
        next = new PendingRun(this);
        position = files.position();
        context.lane().whenClosed(this::release);
    }

    /// Returns the number of entries that have not been written to an index file yet.
    abstract int unstoredCount();

    /// Returns the heap size of the entries that have not been written to an index file yet.
    abstract long unstoredBytes();

    /// Shrinks the caches to this index's memory limit, and reports the index's usage to `memory`.
    abstract void account();

    /// Starts writing all in-memory entries as the next index file.
    abstract void begin() throws IOException;

    /// Called when the next index file is complete, so that its entries can be removed from memory.
    abstract void written(RunFile run) throws IOException;

    /// Called when the next index file is aborted, so that the effects of `begin` can be undone.
    void aborted() {}

    /// Returns the content of an index file that merges the `old` files. Reads no file.
    abstract RunFile.Content merged(List<RunFile> old);

    /// Called when the index file `run`, written from the last result of `merged`, is durable and has replaced the
    /// `old` files.
    abstract void replaced(List<RunFile> old, RunFile run) throws IOException;

    @Override
    public long position() {
        return position;
    }

    @Override
    public long durablePosition() {
        return files.durablePosition();
    }

    @Override
    public void fedTo(long fed) throws IOException {
        assert fed >= position : fed + " below " + position;
        position = fed;
        if (!next.isBegun() && isRunDue()) begin();
        if (next.isBegun() && exceedsMemory()) next.makeAllDue();
        afterWriting(next.advance(unstoredCount()));
    }

    /// Starts what may follow a complete index file: a merge, and the next file if this one has not freed enough
    /// memory. An aborted file is not begun again here, or a nearly full disk could keep the index overdue.
    private void afterWriting(boolean isComplete) throws IOException {
        if (isComplete) merger.maybeMerge();
        if (isComplete && exceedsMemory() && isRunDue()) {
            begin();
            next.makeAllDue();
        }
        account();
    }

    @Override
    public boolean isOverdue() {
        return next.isOverdue();
    }

    @Override
    public void writeOverdue() throws IOException {
        afterWriting(next.writeDue());
    }

    final boolean exceedsMemory() {
        return unstoredBytes() > maxUnstoredBytes();
    }

    @Override
    public void trim() throws IOException {
        if (exceedsMemory()) {
            next.finishOrAbort();
            if (isRunDue()) begin();
            next.finishOrAbort();
            merger.maybeMerge();
        }
        account();
    }

    /// Returns the memory limit for entries that are not on disk yet. If they exceed it, they are flushed before
    /// any more are added. The rest of the index's memory is for caches and merges.
    final long maxUnstoredBytes() {
        return memory.allowanceBytes() / 5 * 4;
    }

    /// Returns true if `count` entries of an index file that is being truncated can be loaded back into memory.
    final boolean fitsInMemory(long count) {
        return count <= 2L * config.pendingEntries() && count * entryBytes <= maxUnstoredBytes() / 2;
    }

    /// Returns the total buffer size of the index files that are being written.
    final long writerBytes() {
        return (next.isBegun() ? RunWriter.PIECE_BYTES : 0L)
                + (merger.sourceCount() > 0 ? 2L * RunWriter.PIECE_BYTES : 0L);
    }

    @Override
    public void flushStep() throws IOException {
        boolean isAnyLeft = !next.isBegun() && position > files.position();
        if (isAnyLeft && files.hasRoom((long) unstoredCount() * entryBytes)) begin();
        if (next.advance(unstoredCount())) merger.maybeMerge();
    }

    /// Returns true if enough entries or log bytes have accumulated for an index file, and the disk has room for
    /// it.
    final boolean isRunDue() throws IOException {
        int count = unstoredCount();
        boolean isEnough = count >= config.pendingEntries() || position - files.position() >= config.pendingLogBytes();
        // Leaves room for the entries that arrive while the run is written.
        boolean isTight = position > files.position() && unstoredBytes() > maxUnstoredBytes() / 3 * 2;
        return (isEnough || isTight) && files.hasRoom((long) count * entryBytes);
    }

    /// Writes all in-memory entries, so that nothing needs reindexing after a clean shutdown.
    public void flush() throws IOException {
        next.finish();
        if (position == files.position()) return;
        begin();
        next.finish();
    }

    @Override
    public void close() {
        context.lane().close();
    }

    /// Frees the memory and the files when the scope closes.
    private void release() {
        memory.close();
        try {
            merger.stop();
            next.close();
            files.close();
        } catch (IOException e) {
            LOG.warn("closing an index failed index={} why={}", getClass().getSimpleName(), e.toString());
        }
    }
}
