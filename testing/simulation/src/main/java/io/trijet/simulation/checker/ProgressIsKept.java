// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// A group's offset must never be reported lower than in an earlier response. Each group has one consumer per queue
/// here, and its offsets are never reset.
final class ProgressIsKept implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        if (!evidence.guarantee().progressIsKept()) return;
        var reads = evidence.history().of(ClientCall.OffsetRead.class);
        ClientHistory.by(read -> read.group() + " in " + read.queue(), reads)
                .forEach((reading, calls) -> checkReading(reading, calls, violated));
    }

    /// Checks the offset reads of one group and queue. They never overlap, because the single consumer waits for
    /// each response.
    private static void checkReading(String reading, List<ClientCall.OffsetRead> reads, Consumer<String> violated) {
        reads.sort(Comparator.comparingLong(read -> read.span().startedNanos()));
        for (int i = 1; i < reads.size(); i++) {
            var before = reads.get(i - 1);
            var read = reads.get(i);
            if (read.queueOffset() < before.queueOffset())
                violated.accept(reading + " was at " + before.queueOffset() + " on " + before.node() + " at "
                        + before.span().endedNanos() + " ns, and at " + read.queueOffset() + " on " + read.node()
                        + " when asked at " + read.span().startedNanos() + " ns");
        }
    }
}
