// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.environment.Tuning;
import io.trijet.protocol.message.MessageCursor;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.TagAndKeys;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.RecordReader;
import org.jspecify.annotations.Nullable;

/// A cursor over the messages of a log record, which shows what indexes need of the current one: `size` bytes at
/// `position`, in the record at `record`.
///
/// Owned by the shard's lane. One instance serves all messages, so an index may keep its values, but not the instance.
public final class IndexedMessage {
    private final MessageCursor cursor = new MessageCursor();
    private final QueueKeys queueKeys;
    private long record;
    private long payloadPosition;
    private QueueKey queue = new QueueKey("", 0);
    private @Nullable MessageProperties properties;

    public IndexedMessage(Tuning tuning) {
        queueKeys = new QueueKeys(tuning);
    }

    /// Positions the cursor before the first message of the reader's current record.
    public void begin(RecordReader reader) {
        resume(reader, 0);
    }

    /// Positions the cursor before the message that follows the first `skippedBytes` of the record's payload.
    public void resume(RecordReader reader, int skippedBytes) {
        record = reader.position();
        payloadPosition = reader.payloadPosition() + skippedBytes;
        cursor.begin(reader.input(), reader.payloadOffset() + skippedBytes, reader.payloadBytes() - skippedBytes);
    }

    /// Moves to the record's first or next message. Returns false if there is none.
    public boolean next() {
        properties = null;
        if (!cursor.next()) return false;
        queue = queueKeys.of(cursor);
        return true;
    }

    public long record() {
        return record;
    }

    public long position() {
        return payloadPosition + cursor.at();
    }

    public int size() {
        return cursor.storedBytes();
    }

    /// Returns the size without the body, which determines the time that indexing takes.
    public int parsedBytes() {
        return cursor.storedBytes() - cursor.bodyBytes();
    }

    public QueueKey queue() {
        return queue;
    }

    public long queueOffset() {
        return cursor.queueOffset();
    }

    public QueueEntry queueEntry() {
        int tagHash = (int) tagAndKeys().tagHash();
        return new QueueEntry(record, position(), size(), tagHash);
    }

    public long storeMillis() {
        return cursor.storeTimestamp();
    }

    public int sysFlag() {
        return cursor.sysFlag();
    }

    /// Returns the reference to an earlier message that this one follows, or 0. `sysFlag` determines its meaning.
    public long preparedTransactionOffset() {
        return cursor.preparedTransactionOffset();
    }

    /// Returns a view that is valid until the cursor moves.
    TagAndKeys tagAndKeys() {
        return cursor.tagAndKeys();
    }

    /// Returns all properties. They are copied on first use, because ordinary messages are indexed without them.
    public MessageProperties properties() {
        if (properties == null) properties = cursor.properties();
        return properties;
    }
}
