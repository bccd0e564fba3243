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

    final RunFiles files;
    final RunMerger merger;
    final PendingRun next;
    final IndexConfig config;
    final Tuning tuning;
    final IndexMemory.Portion memory;
    private final int entryBytes;
    long position;
    private boolean isClosed;

    /// `entryBytes`: size of an entry on the disk. `failed` is called once if the disk fails.
    RunIndex(
            StorageContext context,
            RunFiles files,
            IndexConfig config,
            IndexMemory memory,
            int entryBytes,
            Consumer<IOException> failed) {
        this.files = files;
        this.config = config;
        this.tuning = context.tuning();
        this.memory = memory.open();
        this.entryBytes = entryBytes;
        merger = new RunMerger(context, files, this, failed);
        next = new PendingRun(this);
        position = files.position();
    }

    /// Number of entries that are in no file yet.
    abstract int unstoredCount();

    /// The heap that these entries take.
    abstract long unstoredBytes();

    /// Shrinks caches to the allowance, and reports to `memory` what the index holds.
    abstract void account();

    /// Begins the next run, of all that is in memory.
    abstract void begin() throws IOException;

    /// The next run is whole: its entries need not stay in memory.
    abstract void written(RunFile run) throws IOException;

    /// The content of one run that replaces these.
    abstract RunFile.Content merged(List<RunFile> old) throws IOException;

    /// The last result of `merged` is durable and is now `run`.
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
        if (next.advance(unstoredCount())) merger.look();
        trim();
    }

    @Override
    public void trim() throws IOException {
        if (isClosed) return;
        if (unstoredBytes() > maxUnstoredBytes()) {
            next.settle();
            if (isRunDue()) begin();
            next.settle();
            merger.look();
        }
        account();
    }

    /// Beyond this a run is written at once instead of in steps. The rest of the allowance is for caches and merges.
    final long maxUnstoredBytes() {
        return memory.allowanceBytes() / 5 * 4;
    }

    /// True if so many entries of a run that is being cut can go back to memory.
    final boolean fitsInMemory(long count) {
        return count <= 2L * config.pendingEntries() && count * entryBytes <= maxUnstoredBytes() / 2;
    }

    /// The buffers of the runs that are being written.
    final long writerBytes() {
        return (next.isBegun() ? RunWriter.PIECE_BYTES : 0L) + (merger.sourceCount() > 0 ? RunWriter.PIECE_BYTES : 0L);
    }

    @Override
    public void writeOn() throws IOException {
        boolean isAnyLeft = !next.isBegun() && position > files.position();
        if (isAnyLeft && files.hasRoom((long) unstoredCount() * entryBytes)) begin();
        if (next.advance(unstoredCount())) merger.look();
    }

    /// True once enough has gathered for a run, and the disk has room for it.
    final boolean isRunDue() throws IOException {
        int count = unstoredCount();
        boolean isEnough = count >= config.pendingEntries() || position - files.position() >= config.pendingLogBytes();
        // Leaves room for the entries that arrive while the run is written.
        boolean isTight = position > files.position() && unstoredBytes() > maxUnstoredBytes() / 3 * 2;
        return (isEnough || isTight) && files.hasRoom((long) count * entryBytes);
    }

    /// Writes everything that is only in memory, so that after a graceful stop nothing must be indexed again.
    public void flush() throws IOException {
        next.finish();
        if (position == files.position()) return;
        begin();
        next.finish();
    }

    @Override
    public void close() {
        isClosed = true;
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
