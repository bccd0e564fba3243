// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import io.trijet.broker.send.RedriveGuard;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.Fields;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.Request;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.message.MessageWriter;
import java.util.OptionalInt;

/// The send that returns a dead letter to its consumer group: a copy in the group's retry topic, with no attempt
/// counted. Pure.
///
/// All copies go to one queue, so an ordered group receives them in the order in which they were sent.
///
/// `id` identifies the dead letter in the copy. `knownUntil` is the physical offset of the newest message with its key
/// that the operator has seen.
public record Redrive(String group, String id, StoredMessage letter, long knownUntil)
        implements OperatorCall<CallOutcome.Applied> {
    /// The retry limit in the request that resends a dead letter. It overrides the group's limit, which, if
    /// negative, would send the message straight back to the dead-letter topic.
    private static final OptionalInt MAX_RETRIES = OptionalInt.of(0);

    @Override
    public Request.Send content() {
        return new Request.Send(
                Names.OPERATOR_PRODUCER,
                Names.retryTopic(group),
                Names.TEMPLATE_TOPIC,
                1,
                0,
                letter.sysFlag(),
                letter.bornTimestamp(),
                letter.flag(),
                properties(),
                0,
                MAX_RETRIES,
                false,
                letter.body());
    }

    @Override
    public Fields header() {
        return Fields.builder()
                .add(RedriveGuard.KNOWN_UNTIL, MessageWriter.position(knownUntil))
                .build();
    }

    @Override
    public CallOutcome<CallOutcome.Applied> outcome(Result result) {
        return CallOutcome.ofChange(result);
    }

    /// Returns the properties of the redriven message. The dead-letter, delay and retry properties are removed, and
    /// the dead letter's id is added.
    private MessageProperties properties() {
        return letter.properties()
                .edit()
                .remove(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC)
                .remove(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID)
                .remove(PropertyNames.DELAY_LEVEL)
                .remove(PropertyNames.RECONSUME_TIME)
                .remove(PropertyNames.MAX_RECONSUME_TIMES)
                .set(PropertyNames.SENT_AGAIN_FROM, id)
                .build();
    }
}
