// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;

/// The messages of one topic that a broker name holds for a consumer group. Among the accounts of a group, each
/// message is in one figure. Like lag, the figures include messages that the group's filter will skip.
///
/// - `unread`: stored, at or above the group's offset. That includes what a pulling consumer has not committed.
/// - `inFlight`: popped once and not acknowledged.
/// - `retrying`: sent back and waiting for its time, or popped more than once and not acknowledged. Retries that are
///   due are in the account of the group's retry topic.
/// - `delayed` and `undecided`: delayed messages and transactions that are not in the topic yet. They are the same for
///   every group.
/// - `deadLettered`: stored dead letters, in the account of the group's dead-letter topic.
/// - `pendingResets`: the number of queues with a reset that has not taken effect.
public record Account(
        String group,
        String topic,
        long unread,
        long inFlight,
        long retrying,
        long delayed,
        long undecided,
        long deadLettered,
        int pendingResets) {
    /// Returns the number of messages that the group has yet to consume.
    public long owed() {
        return unread + inFlight + retrying + delayed + undecided;
    }

    static Account fromJson(JsonValue value) {
        var object = JsonObject.asObject("an account", value);
        return new Account(
                object.text("group", Drop.ANY),
                object.requiredText("topic"),
                object.number("unread", 0),
                object.number("inFlight", 0),
                object.number("retrying", 0),
                object.number("delayed", 0),
                object.number("undecided", 0),
                object.number("deadLettered", 0),
                object.integer("pendingResets", 0));
    }

    JsonObject toJson() {
        return JsonObject.builder()
                .put("group", group)
                .put("topic", topic)
                .put("unread", unread)
                .put("inFlight", inFlight)
                .put("retrying", retrying)
                .put("delayed", delayed)
                .put("undecided", undecided)
                .put("deadLettered", deadLettered)
                .put("pendingResets", pendingResets)
                .build();
    }
}
