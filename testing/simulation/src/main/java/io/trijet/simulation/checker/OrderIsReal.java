// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// A message that was acknowledged before another one's send began must have the lower offset (real-time
/// order). Together with the checks of contents this shows that appends are linearizable.
final class OrderIsReal implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        if (!evidence.guarantee().acknowledgedSurvives()) return;
        ClientHistory.by(ClientCall.Send::queue, evidence.history().acknowledged())
                .values()
                .forEach(sends -> checkQueue(sends, violated));
    }

    private static void checkQueue(List<ClientCall.Send> sends, Consumer<String> violated) {
        sends.sort(Comparator.comparingLong(ClientCall.Send::queueOffset).reversed());
        // From the highest offset down: no send may have ended before one with a lower offset began.
        ClientCall.Send earliest = null;
        for (var send : sends) {
            if (earliest != null && earliest.span().endedNanos() < send.span().startedNanos())
                violated.accept("message " + earliest.id() + " at offset " + earliest.queueOffset() + " of "
                        + send.queue() + " was acknowledged before " + send.id() + " at offset " + send.queueOffset()
                        + " was sent");
            if (earliest == null || send.span().endedNanos() < earliest.span().endedNanos()) earliest = send;
        }
    }
}
