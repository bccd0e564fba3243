// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.access.Action.UPDATE;

import java.util.List;

/// The requests with which shards agree on where a consumer group starts in a topic. Trijet extensions, from feature
/// level 6 on.
public sealed interface StartRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("STORE_START", 4091, MEMBERS, LEADER_OF_SAFE_TERM),
                    (in, _) -> new StoreStart(options(in), in.integer("shard")),
                    cluster(UPDATE)),
            command(
                    to("FIND_START", 4092, MEMBERS, LEADER_OF_SAFE_TERM),
                    (in, _) -> new FindStart(options(in)),
                    cluster(UPDATE)));

    /// What is known about where a group wants to start.
    enum Policy {
        /// It does not subscribe to the topic, so its client assigns queues and chooses offsets itself, or is a tool.
        UNSUBSCRIBED,
        /// Its client has not shown its policy yet.
        UNKNOWN,
        /// At a time that its client has not named yet.
        UNKNOWN_TIME,
        /// At the oldest message of each queue.
        OLDEST,
        /// At the end of each queue that has lost messages to retention, and at the oldest message of the others.
        END,
        /// At the first message that was stored at or after a given time.
        TIME
    }

    /// A group's policy for one topic. Only `Policy.TIME` uses `millis`.
    record StartOptions(String group, String topic, Policy policy, long millis) {
        public StartOptions(String group, String topic, Policy policy) {
            this(group, topic, policy, 0);
        }

        public Fields.Builder fields() {
            return Fields.builder()
                    .add("consumerGroup", group)
                    .add("topic", topic)
                    .add("policy", policy.name())
                    .add("timestamp", millis);
        }
    }

    private static StartOptions options(Fields in) throws InvalidRequestException {
        var name = in.text("policy");
        for (var policy : Policy.values())
            if (policy.name().equals(name))
                return new StartOptions(in.text("consumerGroup"), in.text("topic"), policy, in.number("timestamp"));
        throw new InvalidRequestException(ResponseCode.INVALID_PARAMETER, "unknown start policy: " + name);
    }

    /// Asks the first shard to store the group's start unless it has one, and to return the offsets for `shard`.
    record StoreStart(StartOptions options, int shard) implements StartRequest {}

    /// Asks a shard where the group would start in its queues now. Changes nothing.
    record FindStart(StartOptions options) implements StartRequest {}
}
