// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.MessageKeeper;
import java.util.Map;
import java.util.function.Supplier;

/// Estimates how much disk space deleting a shard's log would free. Messages that outlive the log free
/// nothing, because they are copied to `kept/`, unless an archive takes them from there.
///
/// Owned by the shard's lane. Used only while disk space is low.
public final class ReclaimableLog {
    /// The shard components that the estimate uses. For each queue with a longer retention than the log,
    /// `firstKept` supplies the first offset that must be retained.
    public record Sources(
            Log log,
            ConsumeQueues queues,
            MessageKeeper keeper,
            TopicMessageSizes sizes,
            Supplier<Map<QueueKey, Long>> firstKept) {}

    private final ShardContext context;
    private final Sources sources;

    public ReclaimableLog(ShardContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
    }

    /// Returns the bytes that moving the log start to `position` would free, or 0 while that is unknown.
    public long bytesBelow(long position) {
        long start = sources.log.startPosition();
        if (position <= start) return 0;
        if (isArchiveKeepingUp()) return position - start;
        double keptShare = Math.min(1, (double) keptBytesInLog() / (sources.log.end() - start));
        return (long) ((position - start) * (1 - keptShare));
    }

    private boolean isArchiveKeepingUp() {
        var config = context.config();
        long usualBytes = Math.max(
                config.limits().get(Limit.ARCHIVE_AFTER),
                config.settings().storage().segmentBytes());
        return context.environment().objects().isPresent() && sources.keeper.keptBytes() / 2 <= usualBytes;
    }

    private long keptBytesInLog() {
        var queues = sources.queues;
        long bytes = 0;
        for (var kept : sources.firstKept.get().entrySet()) {
            var queue = kept.getKey();
            long first = Math.max(queues.minOffset(queue), queues.firstInLog(queue));
            long count = queues.maxOffset(queue) - Math.max(first, kept.getValue());
            if (count <= 0) continue;
            var average = sources.sizes.averages().get(queue.topic());
            if (average == null) return Long.MAX_VALUE;
            bytes += count * average;
        }
        return bytes;
    }
}
