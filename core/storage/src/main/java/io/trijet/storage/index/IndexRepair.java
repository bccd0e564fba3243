// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs a damaged index file while the node runs: rewrites its entries in place if that is possible, and otherwise
/// has it dropped with all later files, and the log indexed again.
///
/// To a reader the damage is a cold read whose load takes longer, so every reader already waits for it correctly, and
/// none can take it for an empty result. One file is repaired at a time; the readers of another report it again. Owned
/// by the shard's lane.
final class IndexRepair {
    private static final Logger LOG = LoggerFactory.getLogger(IndexRepair.class);

    /// The interval at which readers try again. They poll, so that the repair retains nothing for them.
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private static final long FULL_DISK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Tunable READ_AHEAD_BYTES = new Tunable("IndexRepair.READ_AHEAD_BYTES", 1 << 20, 0);

    /// The number of times that a file is rewritten in place. After that, its part of the disk is not trusted.
    static final int MAX_REWRITES = 3;

    private final RepairableIndex index;
    private final StorageContext context;
    private final Function<RunFile, Optional<EntryRepair>> rewriters;
    private final Reindexer reindexer;
    private final Map<RunFile, Integer> rewriteCounts = new HashMap<>();
    private boolean isRepairing;

    /// `rewriters` returns the repair in place of a file, if the index has one.
    IndexRepair(RepairableIndex index, Function<RunFile, Optional<EntryRepair>> rewriters, Reindexer reindexer) {
        this.index = index;
        this.rewriters = rewriters;
        this.reindexer = reindexer;
        context = index.context;
    }

    /// Starts the repair in a later task, and returns the exception that aborts the caller's attempt.
    RuntimeException miss(DamagedRunException damage) {
        if (!isRepairing) begin(damage);
        return CachedReads.miss((_, _, lane, loaded) -> lane.at(context.clock().nanos() + RETRY_NANOS, loaded));
    }

    private void begin(DamagedRunException damage) {
        isRepairing = true;
        context.meter().add(StorageMetric.INDEX_DAMAGE_FOUND, 1);
        LOG.error("{}; it is rebuilt from the log now. Check the disk", damage.getMessage());
        var run = damage.run();
        rewriteCounts.keySet().removeIf(RunFile::isClosed);
        boolean mayRewrite = damage.isRepairable() && rewriteCounts.merge(run, 1, Integer::sum) <= MAX_REWRITES;
        var rewriter = mayRewrite ? rewriters.apply(run) : Optional.<EntryRepair>empty();
        if (rewriter.isPresent()) start(run, () -> rewrite(run, rewriter.get()));
        else drop(run);
    }

    /// Repeats `step` for as long as the file is part of the index.
    private void start(RunFile run, Job.Step step) {
        Job.in(
                        context.lane(),
                        "repairing an index file",
                        ReadPriority.CLIENT,
                        () -> run.isClosed() ? end() : step.run())
                .readingAhead(() -> context.tuned(READ_AHEAD_BYTES))
                .wake();
    }

    private Next end() {
        isRepairing = false;
        return Next.DONE;
    }

    private Next awaitRoom() {
        return new Next.At(context.clock().nanos() + FULL_DISK_NANOS);
    }

    private Next rewrite(RunFile run, EntryRepair rewriter) throws ColdReadException {
        try {
            if (!context.disk().hasRoom(DiskPurpose.OVERWRITE, 0)) return awaitRoom();
            CachedReads.attemptStep(rewriter::read);
            if (rewriter.write()) return Next.MORE;
        } catch (IOException e) {
            LOG.warn("index file cannot be repaired file=queues/{} why={}", run.name(), e.getMessage());
            drop(run);
            return Next.DONE;
        }
        // No fsync is needed: if a crash undoes the repair, the next read has it repeated.
        index.repaired(run);
        return end();
    }

    private void drop(RunFile run) {
        var all = index.files.runs();
        var older = new ArrayDeque<>(all.subList(0, Math.max(0, all.indexOf(run))));
        start(run, () -> older.isEmpty() ? reindexFrom(run) : verifyFirst(older));
    }

    /// Verifies the table of a file that will stay. This also loads it, so that reading it again blocks for less long.
    private Next verifyFirst(ArrayDeque<RunFile> older) throws ColdReadException {
        var run = older.element();
        try {
            if (!run.isClosed()) CachedReads.attemptStep(run::table);
        } catch (DamagedRunException _) {
            drop(run);
            return Next.DONE;
        }
        older.remove();
        return Next.MORE;
    }

    private Next reindexFrom(RunFile run) throws IOException {
        var all = index.files.runs();
        if (!context.disk().hasRoom(DiskPurpose.METADATA, all.getLast().tableBytes())) return awaitRoom();
        int count = all.size() - all.indexOf(run);
        context.meter().add(StorageMetric.INDEX_RUNS_DROPPED, count);
        LOG.warn("damaged index files dropped, to be rebuilt from the log count={} fedAgainFrom={}", count, run.from());
        isRepairing = false;
        reindexer.reindex(() -> index.dropFrom(run));
        return Next.DONE;
    }
}
