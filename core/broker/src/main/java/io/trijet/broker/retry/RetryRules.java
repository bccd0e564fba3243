// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import io.trijet.protocol.Request;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.timer.DelayRules;
import java.util.OptionalInt;

/// Converts a message that a consumer sends back into the send that the consumer could make itself: the same message
/// with one more attempt, addressed to its group's retry topic (RocketMQ:
/// `AbstractSendMessageProcessor.consumerSendMsgBack`). Pure.
final class RetryRules {
    private RetryRules() {}

    static Request.Send resend(StoredMessage message, Request.SendBack request) {
        boolean skipsRetries = request.delayLevel() < 0;
        return new Request.Send(
                "",
                Names.retryTopic(request.group()),
                "",
                0,
                -1,
                message.sysFlag(),
                message.bornTimestamp(),
                message.flag(),
                properties(message, request.delayLevel()),
                message.reconsumeTimes() + 1,
                skipsRetries ? OptionalInt.of(0) : request.maxReconsumeTimes(),
                false,
                message.body());
    }

    private static MessageProperties properties(StoredMessage message, int delayLevel) {
        var given = message.properties();
        int level = DelayRules.retryLevel(delayLevel, message.reconsumeTimes());
        return given.edit()
                .set(PropertyNames.DELAY_LEVEL, Integer.toString(level))
                .setFromClient(PropertyNames.RETRY_TOPIC, originTopic(message, delayLevel < 0))
                .setFromClient(
                        PropertyNames.ORIGIN_MESSAGE_ID,
                        given.get(PropertyNames.ORIGIN_MESSAGE_ID).orElseGet(message::offsetMessageId))
                .build();
    }

    /// Returns the topic under which the group receives the message again. A message that failed in another group
    /// already names one, and keeps it as in RocketMQ. The exception is a message that skips the retry topic, as
    /// the dead letters of POP groups do: after a redrive, only pops of the named topic would receive it.
    private static String originTopic(StoredMessage message, boolean skipsRetries) {
        if (skipsRetries && !Names.isRetryTopic(message.topic())) return message.topic();
        return message.properties().get(PropertyNames.RETRY_TOPIC).orElse(message.topic());
    }
}
