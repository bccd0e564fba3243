// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.function.Consumer;

/// A topic that may only take so much room takes no more on any replica, and loses no message that would fit.
final class TopicsKeepTheirSize implements Check {
    /// No record is larger: five messages with bodies of 2 KiB.
    private static final long RECORD_BYTES = 12 << 10;

    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        var allowance = evidence.allowance();
        if (!allowance.isTopicSized() || !evidence.promise().acknowledgedSurvives()) return;
        for (var replica : evidence.replicas())
            replica.bytes().forEach((broker, bytes) -> {
                boolean isTooSmall = replica.lacksFirst(broker) && bytes < allowance.keptBytes() - RECORD_BYTES;
                if (bytes > allowance.keptBytes() || isTooSmall)
                    violated.accept("the topic takes " + bytes + " bytes of " + broker + " on " + replica.node()
                            + ", and may take " + allowance.keptBytes());
            });
    }
}
