// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.lang.foreign.MemorySegment;

/// A message that is not stored yet. The host address flags are set from the hosts when it is written; those
/// in `sysFlag` are ignored.
public record MessageDraft(
        String topic,
        int queueId,
        int flag,
        int sysFlag,
        long bornTimestamp,
        WireHost bornHost,
        int reconsumeTimes,
        long preparedTransactionOffset,
        MessageProperties properties,
        MemorySegment body) {
    /// Returns a copy with a different topic, queue and properties.
    public MessageDraft movedTo(String otherTopic, int otherQueueId, MessageProperties others) {
        return new MessageDraft(
                otherTopic,
                otherQueueId,
                flag,
                sysFlag,
                bornTimestamp,
                bornHost,
                reconsumeTimes,
                preparedTransactionOffset,
                others,
                body);
    }
}
