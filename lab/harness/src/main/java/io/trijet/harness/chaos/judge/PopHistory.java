// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The history of what version 5 clients sent and consumed in a run.
public record PopHistory(List<SentMessage> sent, List<Replica> replicas, Set<SentMessageId> consumed) {
    public static final PopHistory NONE = new PopHistory(List.of(), List.of(), Set.of());

    /// Compares what was acknowledged with what is stored and what was consumed.
    void check(Findings findings) {
        var ids = sent.stream().map(SentMessage::id).collect(Collectors.toSet());
        for (var replica : replicas) {
            var places = replica.places(ids, findings);
            for (var one : sent)
                if (one.isAcknowledged() && !places.containsKey(one.id()))
                    findings.add(ViolationKind.LOST, one.id() + ", sent by gRPC, missing on " + replica.node());
        }
        for (var one : sent)
            if (one.isAcknowledged() && !consumed.contains(one.id()))
                findings.add(ViolationKind.GAPS, "the POP consumer never received " + one.id());
        for (var id : consumed) if (!ids.contains(id)) findings.add(ViolationKind.PHANTOMS, "popped " + id);
    }
}
