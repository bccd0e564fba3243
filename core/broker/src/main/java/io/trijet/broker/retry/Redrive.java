// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import io.trijet.broker.send.RedriveGuard;
import io.trijet.protocol.Fields;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.message.MessageWriter;

/// Builds the send that returns a dead letter to its consumer group: a copy in the group's retry topic, with no attempt
/// counted. Pure.
///
/// All copies go to one queue, so an ordered group receives them in the order in which they were sent.
public final class Redrive {
    private Redrive() {}

    /// The fields of a `SEND_MESSAGE` whose body is that of the dead letter. `id` identifies the dead letter in the
    /// copy. `knownUntil` is the physical offset of the newest message with its key that the operator has seen.
    public static Fields fields(String group, String id, StoredMessage letter, long knownUntil) {
        return Fields.builder()
                .add(RedriveGuard.KNOWN_UNTIL, MessageWriter.position(knownUntil))
                .add("producerGroup", Names.OPERATOR_PRODUCER)
                .add("topic", Names.retryTopic(group))
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("defaultTopicQueueNums", 1)
                .add("queueId", 0)
                .add("sysFlag", letter.sysFlag())
                .add("bornTimestamp", letter.bornTimestamp())
                .add("flag", letter.flag())
                .add("properties", properties(id, letter).encodedText())
                .add("reconsumeTimes", 0)
                // Even a group that allows a negative number of retries gets one attempt.
                .add("maxReconsumeTimes", 0)
                .build();
    }

    /// The copy is not a dead letter and is not delayed.
    private static MessageProperties properties(String id, StoredMessage letter) {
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
