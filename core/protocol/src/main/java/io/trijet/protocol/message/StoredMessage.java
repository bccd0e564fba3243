// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.lang.foreign.MemorySegment;

/// A stored message with all its fields decoded. `body` is a view of the stored bytes, and still compressed if
/// it was.
public record StoredMessage(
        String topic,
        int queueId,
        long queueOffset,
        long physicalOffset,
        int flag,
        int sysFlag,
        long bornTimestamp,
        WireHost bornHost,
        long storeTimestamp,
        WireHost storeHost,
        int reconsumeTimes,
        long preparedTransactionOffset,
        int bodyCrc,
        MemorySegment body,
        MessageProperties properties,
        int storedBytes) {

    /// The id that encodes where the message is stored (`MessageId`).
    public String offsetMessageId() {
        return MessageId.encode(storeHost, physicalOffset);
    }

    /// The same message with other properties.
    public StoredMessage with(MessageProperties others) {
        return new StoredMessage(
                topic,
                queueId,
                queueOffset,
                physicalOffset,
                flag,
                sysFlag,
                bornTimestamp,
                bornHost,
                storeTimestamp,
                storeHost,
                reconsumeTimes,
                preparedTransactionOffset,
                bodyCrc,
                body,
                others,
                storedBytes);
    }

    /// The same message without its position, to be stored again.
    public MessageDraft toDraft() {
        return new MessageDraft(
                topic,
                queueId,
                flag,
                sysFlag,
                bornTimestamp,
                bornHost,
                reconsumeTimes,
                preparedTransactionOffset,
                properties,
                body);
    }

    /// The bytes of `draft` as if it had been stored in this message's place.
    public MemorySegment encodeAs(MessageDraft draft) {
        var bytes = MemorySegment.ofArray(new byte[MessageCodec.size(draft, storeHost)]);
        var placement = new MessagePlacement(queueOffset, physicalOffset, storeTimestamp, storeHost);
        MessageCodec.encode(bytes, 0, draft, placement);
        return bytes;
    }
}
