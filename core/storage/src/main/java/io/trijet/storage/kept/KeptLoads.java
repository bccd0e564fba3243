// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.KeptCompactionRule.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures how much of some kept files is still served, for one step of the search for files to compact.
///
/// A table is read only if a topic starts within its file, or has passed it since the last measurement.
final class KeptLoads {
    private final KeptMessages kept;
    private final ConsumeQueues queues;
    private final long logStart;
    /// The start positions of the topics in each set of queues, which consecutive files usually share.
    private final Map<QueueSets.QueueSet, long[]> starts = new HashMap<>();

    private KeptLoads(KeptCopy.Sources sources) {
        kept = sources.kept();
        queues = sources.queues();
        logStart = sources.log().startPosition();
    }

    static List<Load> of(KeptCopy.Sources sources, List<KeptFile> files) throws ColdReadException {
        var measurement = new KeptLoads(sources);
        var loads = new ArrayList<Load>();
        CachedReads.attemptEach(files, file -> loads.add(measurement.load(file)));
        return loads;
    }

    private Load load(KeptFile file) {
        if (file.isArchived() || kept.damage().has(file)) return Load.UNTOUCHED;
        // A fetched file may extend beyond the consume queues. A rewrite would omit the messages that they lack.
        if (file.to() > queues.position()) return Load.UNTOUCHED;
        try {
            var shape = file.shape();
            return new Load(
                    shape.dataBytes(), servedBytes(file), shape.entries(), shape.keys(), !kept.needsRewrite(file));
        } catch (IOException e) {
            kept.unreadable(file, e);
            return Load.UNTOUCHED;
        }
    }

    private long servedBytes(KeptFile file) throws IOException {
        int expiredTopics = 0;
        for (long start : starts.computeIfAbsent(file.queues(), this::startsOf)) {
            long servedFrom = start == TopicStarts.OF_THE_LOG ? logStart : start;
            if (servedFrom >= file.to()) expiredTopics++;
            else if (servedFrom > file.from()) return measure(file);
        }
        if (!file.isMeasuredFor(expiredTopics)) file.measured(measure(file), expiredTopics);
        return file.servedBytes();
    }

    private long[] startsOf(QueueSets.QueueSet set) {
        return set.topics().mapToLong(queues::topicStart).toArray();
    }

    private long measure(KeptFile file) throws IOException {
        long bytes = 0;
        for (var extent : kept.cache().table(file).extents())
            bytes += extent.bytesFrom(queues.minOffset(extent.queue()));
        if (!file.isTrimmed()) return bytes;
        var reader = kept.reader(file);
        return Math.min(bytes, Math.max(0, reader.bytesBelow(file.to()) - reader.bytesBelow(file.from())));
    }
}
