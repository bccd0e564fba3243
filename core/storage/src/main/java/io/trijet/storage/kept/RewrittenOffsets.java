// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects, one queue at a time, the offsets of the unexpired messages in files that are about to be rewritten.
///
/// Owned by the shard's lane.
final class RewrittenOffsets {
    private final KeptCopy.Sources sources;
    private final KeptQueues keptQueues;
    private final List<Part> parts;
    private final SortedMap<QueueKey, KeptQueues.Offsets> found = new TreeMap<>();
    /// The remaining queues of the file that was begun last.
    private final ArrayDeque<KeptQueue> remaining = new ArrayDeque<>();

    private int begunCount;

    private record Part(KeptFile file, long from, long to) {}

    RewrittenOffsets(KeptCopy.Sources sources, List<KeptFile> files) {
        this.sources = sources;
        keptQueues = new KeptQueues(sources.kept(), sources.queues()::topicStart);
        parts = files.stream()
                .map(file -> new Part(file, file.from(), file.to()))
                .toList();
    }

    /// Returns true if one of the files has been trimmed or removed meanwhile, so that the result would be wrong.
    boolean isStale() {
        for (var part : parts)
            if (part.from != part.file.from()
                    || part.to != part.file.to()
                    || !sources.kept().files().contains(part.file)) return true;
        return false;
    }

    boolean isDone() {
        return remaining.isEmpty() && begunCount == parts.size();
    }

    void readMore() throws ColdReadException {
        if (remaining.isEmpty()) {
            parts.get(begunCount++).file.queues().stream().forEach(remaining::add);
            return;
        }
        var queue = remaining.element();
        var offsets = CachedReads.attempt(() -> keptQueues.offsetsIn(parts.get(begunCount - 1).file, queue));
        remaining.remove();
        long first = Math.max(offsets.first(), sources.queues().minOffset(queue.key));
        if (first < offsets.end())
            found.merge(queue.key, new KeptQueues.Offsets(first, offsets.end()), KeptQueues.Offsets::span);
    }

    long from() {
        return parts.getFirst().from;
    }

    SortedMap<QueueKey, KeptQueues.Offsets> found() {
        return found;
    }
}
