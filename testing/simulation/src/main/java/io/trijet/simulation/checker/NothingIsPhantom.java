// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Every message on a replica or at a consumer must have been sent, with the same bytes.
final class NothingIsPhantom implements Check {
    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        Map<String, Integer> sent = new HashMap<>();
        evidence.history().sends().forEach(send -> sent.put(send.id(), send.digest()));
        for (var replica : evidence.replicas()) {
            replica.messages().forEach((queue, messages) -> compare(sent, queue, messages, replica.node(), violated));
        }
        evidence.history()
                .pulls()
                .forEach(pull ->
                        compare(sent, pull.queue(), pull.messages(), pull.client() + " from " + pull.node(), violated));
    }

    private static void compare(
            Map<String, Integer> sent,
            QueueId queue,
            List<ClientCall.Message> messages,
            String where,
            Consumer<String> violated) {
        for (var message : messages) {
            var digest = sent.get(message.id());
            if (digest == null)
                violated.accept("message " + message + " was never sent, but found in " + queue + " by " + where);
            else if (digest != message.digest())
                violated.accept(message + " in " + queue + ", found by " + where + ", was sent with digest " + digest);
        }
    }
}
