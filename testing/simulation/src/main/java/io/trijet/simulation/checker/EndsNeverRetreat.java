// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// A queue's end must never be reported lower than in an earlier response.
final class EndsNeverRetreat implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        if (!evidence.guarantee().readsAreStable()) return;
        ClientHistory.by(ClientCall.MaxOffset::queue, evidence.history().of(ClientCall.MaxOffset.class))
                .values()
                .forEach(reads -> checkQueue(reads, violated));
    }

    private static void checkQueue(List<ClientCall.MaxOffset> reads, Consumer<String> violated) {
        var byEnd = new ArrayList<>(reads);
        byEnd.sort(Comparator.comparingLong(read -> read.span().endedNanos()));
        reads.sort(Comparator.comparingLong(read -> read.span().startedNanos()));
        int ended = 0;
        ClientCall.MaxOffset highest = null;
        for (var read : reads) {
            while (ended < byEnd.size()
                    && byEnd.get(ended).span().endedNanos() < read.span().startedNanos()) {
                var before = byEnd.get(ended++);
                if (highest == null || before.queueOffset() > highest.queueOffset()) highest = before;
            }
            if (highest != null && read.queueOffset() < highest.queueOffset())
                violated.accept("the end of " + read.queue() + " was " + highest.queueOffset() + " on "
                        + highest.node() + " at " + highest.span().endedNanos() + " ns and " + read.queueOffset()
                        + " on " + read.node() + " when asked at " + read.span().startedNanos() + " ns");
        }
    }
}
