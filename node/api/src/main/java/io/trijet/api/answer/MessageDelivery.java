// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The delivery status of a message for one consumer group, with a machine-readable `state` and a human-readable
/// `text`. Nodes of earlier versions omit both.
///
/// `before` is the number of messages that the group will read first; 0 once this one was `delivered` to it. These
/// fields and the following ones are meaningful only if the state is `known`.
public record MessageDelivery(
        String consumer,
        boolean known,
        boolean delivered,
        long before,
        int failed,
        boolean deadLetter,
        String state,
        String text) {
    /// The response of `GET /v1/console/trace`. `replicas` lists the nodes that have the message, and `others` the
    /// shard's remaining replicas, which lack it or did not respond. `missingBrokerNames` are the shards that did
    /// not respond; `consumers` may omit groups that consume only from them.
    public record Trace(
            List<String> replicas,
            List<String> others,
            List<MessageDelivery> consumers,
            List<String> missingBrokerNames) {}

    /// Returns this status with the message's earlier failures added: its highest retry count, and whether it was
    /// ever dead-lettered. A message that was resent from the dead-letter queue would otherwise look as if it had
    /// never failed.
    public MessageDelivery withHistory(int maxTries, boolean hasDeadLetter) {
        return new MessageDelivery(
                consumer, known, delivered, before, Math.max(failed, maxTries), hasDeadLetter, state, text);
    }

    /// Describes the status for the command line. Scripts rely on the words `delivered` and `not yet`.
    public String describe() {
        return switch (state) {
            case "" -> summary();
            case "unread" -> summary() + " (unread)";
            case "consumed" -> summary() + (deadLetter ? " (redriven and consumed)" : " (consumed)");
            case "consumed-or-dropped" -> "delivered and " + text;
            default -> text;
        };
    }

    private String summary() {
        if (!known) return "unknown: a broker name is not responding";
        if (!delivered) return "not yet, " + before + " ahead of it";
        if (deadLetter) return "dead-lettered";
        return failed == 0 ? "delivered" : "delivered, failed " + failed + " times";
    }
}
