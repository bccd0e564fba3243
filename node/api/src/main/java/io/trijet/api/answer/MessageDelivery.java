// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// Where a message is for a consumer group: `state` for programs, and `text` for people. Nodes of earlier versions
/// omit both.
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
    /// The answer of `GET /v1/console/trace`: `replicas` have the message, the `others` keep its broker name too, and
    /// do not have it or do not answer. `consumers` may lack groups that consume only `missingBrokerNames`.
    public record Trace(
            List<String> replicas,
            List<String> others,
            List<MessageDelivery> consumers,
            List<String> missingBrokerNames) {}

    /// Unlike the state, `failed` and `deadLetter` include what happened before a redrive.
    public MessageDelivery withHistory(int maxTries, boolean hasDeadLetter) {
        return new MessageDelivery(
                consumer, known, delivered, before, Math.max(failed, maxTries), hasDeadLetter, state, text);
    }

    /// For the command line, where scripts look for `delivered` and `not yet`.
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
