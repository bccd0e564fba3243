// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a message by the physical offset that a client supplies. The offset is untrusted input: the bytes there count
/// as a message only if that message's consume queue entry points back to them.
///
/// Owned by the shard's lane.
public final class MessageFinder {
    private static final Logger logger = LoggerFactory.getLogger(MessageFinder.class);

    private final Log log;
    private final ConsumeQueues queues;
    private final Replication replication;
    private final MessageAccess access;
    private final LongPredicate isArchived;
    private final LongPredicate mayBeReused;
    private final Meter meter;
    private final int shardNumber;
    private final int maxMessageBytes;

    /// `isArchived`: only the archive has the record that has the byte at this position. `mayBeReused`: an earlier
    /// generation may have had another message there.
    public MessageFinder(
            ShardContext context,
            Log log,
            ConsumeQueues queues,
            Replication replication,
            MessageAccess access,
            LongPredicate isArchived,
            LongPredicate mayBeReused) {
        this.mayBeReused = mayBeReused;
        this.isArchived = isArchived;
        this.access = access;
        this.log = log;
        this.queues = queues;
        this.replication = replication;
        this.meter = context.meter();
        this.shardNumber = context.number();
        this.maxMessageBytes = context.config().settings().storage().maxPayloadBytes();
    }

    /// Result of a search for a message by its physical offset.
    public sealed interface Found {
        /// Its stored bytes, copied.
        record Message(MemorySegment bytes) implements Found {}

        /// There is no message that is safe, or the request may not have it: the answer says which.
        record Rejected(Response answer) implements Found {}
    }

    /// Looks for the message that a request names, and gives it only to those who may have it. A message in a topic of
    /// the broker's own is judged by the topic that it is for.
    public Found find(Request.OfMessage request, ArrivedRequest by) {
        var archived = archived(request);
        if (archived.isPresent())
            return new Found.Rejected(
                    Response.reject(ResponseCode.SYSTEM_BUSY, archived.get().getMessage() + "; retry shortly"));
        var bytes = bytesOf(request.physicalOffset());
        if (bytes.isEmpty())
            return new Found.Rejected(Response.reject(
                    ResponseCode.SYSTEM_ERROR, AdminRequest.ViewMessage.NO_MESSAGE + request.physicalOffset()));
        return access.rejection(request, by, realTopic(bytes.get()))
                .or(() -> mismatch(request, by, bytes.get()))
                .<Found>map(Found.Rejected::new)
                .orElseGet(() -> new Found.Message(bytes.get()));
    }

    /// A transaction decision or a send-back also names its message by id, which tells it from a later one at the same
    /// position.
    private Optional<Response> mismatch(Request.OfMessage request, ArrivedRequest by, MemorySegment bytes) {
        if (!mayBeReused.test(MessageWriter.position(request.physicalOffset()))) return Optional.empty();
        var id = request instanceof Request.EndTransaction end
                ? end.messageId()
                : by.fields().get("originMsgId");
        if (id == null || id.isEmpty()) return Optional.empty();
        var found = MessageCodec.decode(bytes, 0);
        if (id.equals(found.properties().get(PropertyNames.UNIQUE_KEY).orElse(id))
                || id.equals(found.offsetMessageId())) return Optional.empty();
        meter.add(BrokerMetric.OFFSETS_DISTRUSTED, 1);
        return Optional.of(Response.reject(
                ResponseCode.SYSTEM_ERROR,
                "the message was lost: physical offset " + request.physicalOffset() + " now has another message"));
    }

    /// Why the record that has the byte at `position` cannot be read now, if it is in the archive. If it is on its way
    /// here it is being fetched now.
    public Optional<ArchivedRecordException> archived(long position) {
        if (position >= log.startPosition() || !isArchived.test(position)) return Optional.empty();
        try (var _ = log.glance(position, 1)) {
            return Optional.empty();
        } catch (ArchivedRecordException e) {
            return Optional.of(e);
        } catch (CorruptRecordException _) {
            return Optional.empty();
        }
    }

    /// The same for the message that a request names.
    public Optional<ArchivedRecordException> archived(Request.OfMessage request) {
        boolean mine = MessageWriter.shardNumber(request.physicalOffset()) == shardNumber;
        return mine ? archived(MessageWriter.position(request.physicalOffset())) : Optional.empty();
    }

    /// The topic whose permissions apply to a stored message.
    public static String realTopic(MemorySegment message) {
        var topic = MessageCodec.topic(message, 0);
        if (!Names.isForbiddenForProducers(topic)) return topic;
        return MessageCodec.properties(message, 0).get(PropertyNames.REAL_TOPIC).orElse(topic);
    }

    private Optional<MemorySegment> bytesOf(long physicalOffset) {
        long position = MessageWriter.position(physicalOffset);
        boolean mine = MessageWriter.shardNumber(physicalOffset) == shardNumber;
        if (!mine || position >= replication.safeEnd() || !log.holds(position)) return Optional.empty();
        try {
            var claimed = claimAt(position, physicalOffset);
            return claimed.isEmpty() ? Optional.empty() : confirmed(claimed.get(), position);
        } catch (CorruptRecordException _) {
            // The log has counted and reported it: damaged bytes are nobody's message.
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("message at position " + position, e);
        }
    }

    /// The message at `position` in the record at `record`, its record checked, its bytes copied. Empty if the log
    /// no longer has it, or if it is damaged: damaged bytes are counted, never served.
    public Optional<MemorySegment> bytesAt(long record, long position) {
        if (!log.holds(record)) return Optional.empty();
        try {
            int size;
            try (var head = log.read(record, position, Integer.BYTES)) {
                size = MessageCodec.storedBytes(head.bytes(), 0);
            }
            try (var view = log.read(record, position, size)) {
                return Optional.of(HeapBytes.copyOf(view.bytes()));
            }
        } catch (ArchivedRecordException _) {
            return Optional.empty();
        } catch (CorruptRecordException e) {
            meter.add(BrokerMetric.DAMAGED_READS, 1);
            logger.error("corrupt bytes are not served: position={} why={}", position, e.getMessage());
            return Optional.empty();
        }
    }

    /// When a queue's message was stored, in milliseconds; 0 if it is not there.
    public long storeTimestampOf(QueueKey queue, long queueOffset) {
        try {
            var entry = queues.get(queue, queueOffset);
            if (entry.isEmpty()) return 0;
            var message = bytesAt(entry.get().record(), entry.get().position());
            return message.isEmpty() ? 0 : MessageCodec.storeTimestamp(message.get(), 0);
        } catch (IOException e) {
            throw new UncheckedIOException("message " + queueOffset + " of queue " + queue, e);
        }
    }

    /// A message's place in its queue, as the bytes at a position claim it.
    private record Claim(QueueKey queue, long queueOffset) {}

    /// Unchecked bytes: whatever they say must be confirmed.
    private Optional<Claim> claimAt(long position, long physicalOffset) {
        int max = (int) Math.min(maxMessageBytes, replication.safeEnd() - position);
        int size = claimedBytes(position);
        if (size <= 0 || size > max) return Optional.empty();
        try (var view = log.peek(position, size)) {
            var bytes = view.bytes();
            MessageCodec.check(bytes, 0);
            if (MessageCodec.physicalOffset(bytes, 0) != physicalOffset) return Optional.empty();
            var queue = new QueueKey(MessageCodec.topic(bytes, 0), MessageCodec.queueId(bytes, 0));
            return Optional.of(new Claim(queue, MessageCodec.queueOffset(bytes, 0)));
        } catch (MalformedMessageException _) {
            return Optional.empty();
        }
    }

    /// Read first, because a peek copies all that it is asked for.
    private int claimedBytes(long position) {
        try (var head = log.peek(position, Integer.BYTES)) {
            return head.bytes().byteSize() < Integer.BYTES ? 0 : MessageCodec.storedBytes(head.bytes(), 0);
        }
    }

    private Optional<MemorySegment> confirmed(Claim claim, long position) throws IOException {
        var entry = queues.get(claim.queue, claim.queueOffset);
        if (entry.isEmpty() || entry.get().position() != position) return Optional.empty();
        return bytesAt(entry.get().record(), position);
    }
}
