// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.tools.exit.Failure;
import java.io.IOException;

/// Measures the heap that kept files take if each has messages of 800 queues. It compares one node at a quarter of
/// `fileCount` and at all of it, so that fixed costs cancel out.
record KeptHeapRun(AgedBench bench, int fileCount) {
    private static final String SUBJECT = "800 kept queues";
    private static final int TOPICS = 100;

    /// Room for one tiny message of each queue.
    private static final long SEGMENT_BYTES =
            (long) TOPICS * AgedTraffic.QUEUES_PER_TOPIC * AgedTraffic.RECORD_OVERHEAD_BYTES;

    private record Sample(int fileCount, double heapMebibytes) {}

    /// Estimates the disk space for the log, the kept files and their indexes.
    static long diskBytes(int fileCount) {
        return 3 * SEGMENT_BYTES * fileCount;
    }

    void measure() throws Failure, InterruptedException {
        var column = bench.report().column(SUBJECT);
        column.announce("starting ...");
        try (var nodes = MeasuredNodes.start(SingleBrokerRun.SHAPE, bench.disk().directory(), SEGMENT_BYTES)) {
            nodes.keepLogsOnFailure(() -> {
                var traffic = new AgedTraffic(nodes, 1);
                traffic.createTopics(TOPICS, 0);
                var few = sample(nodes, traffic, fileCount / 4);
                var many = sample(nodes, traffic, fileCount);
                double tebibytes = AgeModel.tebibytesOf(many.fileCount - few.fileCount);
                column.add("heap per TiB of kept files, MiB", (many.heapMebibytes - few.heapMebibytes) / tebibytes);
            });
        }
    }

    private Sample sample(MeasuredNodes nodes, AgedTraffic traffic, int count)
            throws Failure, IOException, InterruptedException {
        new AgeBuilder(nodes, traffic, bench.progress()).buildKeptFiles(count, 1);
        var node = nodes.leader();
        // The restart frees the buffers that the load has grown.
        nodes.cluster().process(node).stop(MeasuredNodes.TIMEOUT);
        nodes.cluster().bringBack();
        var sample = new Sample(nodes.entryCount(node, "kept"), nodes.liveHeapMebibytes(node));
        bench.report().column(SUBJECT).add("live heap with " + sample.fileCount + " files, MiB", sample.heapMebibytes);
        return sample;
    }
}
