// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A message may be stored at most once per attempt that may have stored it; rejected messages must not exist.
final class CopiesAreAccountedFor implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        Map<String, Integer> possible = new TreeMap<>();
        evidence.history()
                .sends()
                .forEach(send -> possible.merge(send.id(), send.outcome() == SendOutcome.FAIL ? 0 : 1, Integer::sum));
        for (var replica : evidence.replicas()) {
            var stored = new ReplicaMessages(replica);
            possible.forEach((id, max) -> {
                int copies = stored.copies(id);
                if (copies > max)
                    violated.accept("message " + id + " is stored " + copies + " times on " + replica.node()
                            + ", but only " + max + " attempts may have stored it");
            });
        }
    }
}
