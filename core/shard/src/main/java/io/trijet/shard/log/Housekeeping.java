// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.NodeId;
import io.trijet.replication.Replication;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.storage.CommitLog;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.kept.MessageKeeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Runs a shard's periodic work: every second the chores and the `DiskMonitor`, and at the retention interval
/// `LogRetention` and the `LogDeleter`.
///
/// Owned by the shard's lane.
public final class Housekeeping {
    /// The number of index flush steps per second while unflushed indexes block log deletion. Flushing is normally
    /// triggered by new messages, so without these steps an idle log could never be deleted.
    private static final int INDEX_PIECES_PER_SECOND = 32;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /// The shard components that housekeeping maintains or queries.
    public record Sources(
            CommitLog log,
            DerivedIndexes indexes,
            MessageKeeper keeper,
            KeptArchive archive,
            Checkpoints checkpoints,
            Replication replication,
            Appender appender,
            DelayedSpace delayed) {
        Collection<NodeId> voters() {
            return replication.view().voters().now();
        }
    }

    private final ShardContext context;
    private final DerivedIndexes indexes;
    private final DiskMonitor disk;
    private final LogDeleter deleter;
    private final LogRetention retention;
    private final List<Runnable> chores = new ArrayList<>();
    private long retainedNanos;
    private boolean hasRetained;
    /// True if retention could delete more once the indexes are written to disk.
    private boolean areIndexesAwaited;

    public Housekeeping(ShardContext context, FailureDetector detector, ClusterRetention cluster, Sources sources) {
        this.context = context;
        indexes = sources.indexes;
        Runnable checkSoon = () -> hasRetained = false;
        disk = new DiskMonitor(context, detector, cluster, sources);
        deleter = new LogDeleter(context, sources, disk, checkSoon);
        retention = new LogRetention(context, cluster, sources, disk, deleter, checkSoon);
        context.lane().whenClosed(() -> {
            sources.archive.close();
            sources.keeper.close();
        });
    }

    public DiskMonitor disk() {
        return disk;
    }

    public LogDeleter deleter() {
        return deleter;
    }

    public LogRetention retention() {
        return retention;
    }

    public void everySecond(Runnable chore) {
        chores.add(chore);
    }

    public void start() {
        tick();
    }

    private void tick() {
        chores.forEach(Runnable::run);
        disk.measure();
        if (isRetentionDue()) retain();
        try {
            indexes.trim();
            if (areIndexesAwaited) for (int i = 0; i < INDEX_PIECES_PER_SECOND; i++) indexes.flushStep();
        } catch (IOException e) {
            throw new UncheckedIOException("housekeeping of " + context.config().self(), e);
        }
        context.after(SECOND, this::tick);
    }

    private boolean isRetentionDue() {
        long now = context.clock().nanos();
        boolean isDue =
                !hasRetained || now - retainedNanos >= context.config().limits().get(Limit.RETENTION_INTERVAL);
        if (isDue) retainedNanos = now;
        hasRetained = true;
        return isDue;
    }

    private void retain() {
        retention.check();
        areIndexesAwaited = deleter.areIndexesAwaited() || retention.areIndexesAwaited();
        deleter.check();
        disk.measureReclaimable();
    }
}
