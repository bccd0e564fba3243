// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.function.Consumer;

/// A message that a consumer saw at a queue offset must be there on every replica at the end, unless retention deleted
/// it.
final class ReadsAreStable implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        if (!evidence.guarantee().readsAreStable()) return;
        for (var replica : evidence.replicas()) {
            var stored = new ReplicaMessages(replica);
            evidence.history().pulls().forEach(pull -> {
                for (var seen : pull.messages()) {
                    var there = stored.at(pull.queue(), seen.queueOffset());
                    if (there.isEmpty() && replica.isDeleted(pull.queue(), seen.position())) continue;
                    if (there.isEmpty() || !there.get().equals(seen))
                        violated.accept(pull.client() + " saw " + seen + " in " + pull.queue() + " from " + pull.node()
                                + " at " + pull.span().endedNanos() + " ns; " + replica.node() + " has "
                                + there.map(ClientCall.Message::toString).orElse("nothing"));
                }
            });
        }
    }
}
