// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.function.Consumer;

/// A topic with a size limit must not exceed it on any replica, and must not lose any message that would fit.
final class TopicsKeepTheirSize implements Check {
    /// An upper bound on a record's size: five messages with 2 KiB bodies.
    private static final long RECORD_BYTES = 12 << 10;

    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        var allowance = evidence.allowance();
        if (!allowance.isTopicSized() || !evidence.guarantee().acknowledgedSurvives()) return;
        for (var replica : evidence.replicas())
            replica.bytes().forEach((broker, bytes) -> {
                boolean isTooSmall = replica.lacksFirst(broker) && bytes < allowance.keptBytes() - RECORD_BYTES;
                if (bytes > allowance.keptBytes() || isTooSmall)
                    violated.accept("the topic uses " + bytes + " bytes of " + broker + " on " + replica.node()
                            + "; its limit is " + allowance.keptBytes());
            });
    }
}
