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

    /// Returns the `MessageId` text, which encodes where the message is stored.
    public String offsetMessageId() {
        return MessageId.encode(storeHost, physicalOffset);
    }

    /// Returns a copy with different properties.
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

    /// Returns this message without its position, so that it can be stored again.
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

    /// Encodes `draft` with this message's offsets, store time and store host.
    public MemorySegment encodeAs(MessageDraft draft) {
        var bytes = MemorySegment.ofArray(new byte[MessageCodec.size(draft, storeHost)]);
        var placement = new MessagePlacement(queueOffset, physicalOffset, storeTimestamp, storeHost);
        MessageCodec.encode(bytes, 0, draft, placement);
        return bytes;
    }
}
