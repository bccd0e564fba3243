// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import java.io.IOException;
import java.time.Duration;

/// Pulls the messages of one queue from its leader, as a consumer does.
public record Pull(String brokerName, String topic, int queue) {
    /// The long-poll timeout, the same as that of RocketMQ's consumers.
    static final Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(15);

    private static final String GROUP = "trijet-bench";
    private static final int MAXIMUM_MESSAGES = 32;
    /// The `sysFlag` bits that allow the broker to suspend a pull, and that mark a pull as carrying its
    /// subscription.
    private static final int SUSPENDED = 2;
    private static final int WITH_SUBSCRIPTION = 4;

    /// Pulls from `offset`. If there is no message yet, the broker waits up to `longPollTimeout` for one.
    public Frame ask(RemotingClient client, long offset, Duration longPollTimeout) throws IOException {
        return client.call(RequestCode.PULL_MESSAGE, fields(offset, longPollTimeout));
    }

    Fields fields(long offset, Duration longPollTimeout) {
        return Fields.builder()
                .add("consumerGroup", GROUP)
                .add("topic", topic)
                .add("bname", brokerName)
                .add("queueId", queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", MAXIMUM_MESSAGES)
                .add("sysFlag", longPollTimeout.isZero() ? WITH_SUBSCRIPTION : SUSPENDED | WITH_SUBSCRIPTION)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", longPollTimeout.toMillis())
                .add("subscription", "*")
                .add("subVersion", 0)
                .add("expressionType", "TAG")
                .build();
    }

    /// Returns the offset for the next pull, given the response to a pull at `offset`.
    public static long next(Frame answer, long offset) {
        var text = answer.fields().get("nextBeginOffset");
        return text == null ? offset : Long.parseLong(text);
    }
}
