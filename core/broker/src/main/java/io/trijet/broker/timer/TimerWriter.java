// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TimerKey;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/// Reads pending delayed messages from the log and appends the records that end their wait. Bounds the number in
/// flight. Owned by the shard's lane.
final class TimerWriter {
    private static final Tunable MAX_COUNT = new Tunable("TimerWriter.MAX_COUNT", 2048, 1);
    private static final Tunable MAX_BYTES = new Tunable("TimerWriter.MAX_BYTES", 16 << 20, 1);

    private final TimerLog log;
    private final MessageWriter writer;
    private final Runnable whenRoom;
    private final int maxCount;
    private final int maxBytes;
    private int count;
    private long bytes;

    /// Creates a writer. `whenRoom` is called when the writer can accept appends again after it was full.
    TimerWriter(TimerLog log, Runnable whenRoom, Tuning tuning) {
        maxBytes = tuning.get(MAX_BYTES);
        maxCount = tuning.get(MAX_COUNT);
        this.log = log;
        writer = log.writer();
        this.whenRoom = whenRoom;
    }

    /// Returns true if this node is the leader and has indexed all records of earlier terms.
    boolean isReady() {
        return log.leadership().isHere() && log.leadership().isTermSafe();
    }

    boolean isFull() {
        return count >= maxCount || bytes >= maxBytes;
    }

    /// Returns false if no more timers may be taken until a slave confirms some of the `takenCount` earlier ones. Each
    /// takes heap until then. `isFull` does not bound them, because an append without a slave completes at once.
    boolean mayTakeTimers(int takenCount) {
        return log.leadership().admits(Write.TIMER_END, takenCount < maxCount);
    }

    /// Reads a delayed message. Returns empty if the log no longer has it, or if it is corrupt and awaits repair.
    Optional<StoredMessage> read(long position) {
        return log.finder()
                .bytesAt(position - RecordLayout.HEADER_BYTES, position)
                .map(found -> MessageCodec.decode(found, 0));
    }

    /// Reads the message of the first timer. If it is cold, the exception covers up to `maxLoads` of the timers.
    Optional<StoredMessage> readFirst(ArrayDeque<TimerKey> timers, int maxLoads) throws ColdReadException {
        return CachedReads.attemptAhead(
                () -> read(timers.element().position()),
                () -> timers.stream().limit(maxLoads).skip(1),
                next -> log.finder().touch(next.position() - RecordLayout.HEADER_BYTES));
    }

    /// Returns the message to append when a delayed message is due: the real message, or a cancellation marker if
    /// its topic was deleted. Omitting `REAL_TOPIC` saves more than a message can grow by.
    MessageDraft delivered(StoredMessage waiting, TimerKey timer) {
        return isTopicDeleted(waiting, timer)
                ? WaitingMessage.recalled(waiting, timer.position())
                : writer.fittedWithout(
                        inRemainingQueue(WaitingMessage.delivered(waiting, timer.position())),
                        PropertyNames.REAL_TOPIC);
    }

    /// Redirects a message whose queue was removed during its delay, because no consumer reads that queue.
    private MessageDraft inRemainingQueue(MessageDraft message) {
        var topic = log.topics().find(message.topic());
        if (topic == null) return message;
        return message.movedTo(message.topic(), topic.remainingQueue(message.queueId()), message.properties());
    }

    /// Returns a copy of a pending delayed message, to be appended so that retention can delete the original.
    /// Returns a cancellation marker instead if its topic was deleted.
    MessageDraft again(StoredMessage waiting, TimerKey timer) {
        return isTopicDeleted(waiting, timer)
                ? WaitingMessage.recalled(waiting, timer.position())
                : writer.fitted(WaitingMessage.copyOf(waiting, timer.position()));
    }

    /// Returns true if the message's topic was deleted after it was stored. A recreated topic with the same name
    /// must start empty.
    private boolean isTopicDeleted(StoredMessage waiting, TimerKey timer) {
        var topic = waiting.properties().get(PropertyNames.REAL_TOPIC).orElseThrow();
        return log.queues().deletedAt(topic) > timer.position();
    }

    /// Appends a message, and notifies `waiter` of the outcome later. Returns false if nothing can be appended now.
    boolean append(MessageDraft message, AppendListener waiter) {
        int size = size(message);
        boolean fits = log.space().mayDeliverOnFullDisk()
                ? log.pending().hasRoom(size) && hasRoom(DiskPurpose.DELAYED_MESSAGE, size)
                : writer.rejection(size) == null;
        if (!fits) return false;
        write(message, size, waiter);
        return true;
    }

    /// Appends a copy of a pending delayed message. This is allowed even if the disk is too full for sends, because
    /// it lets old segments be deleted. Returns false if there is no room at all.
    boolean appendAgain(MessageDraft message) {
        int size = size(message);
        if (!log.pending().hasRoom(size) || !hasRoom(DiskPurpose.DELAYED_COPY, size)) return false;
        write(message, size, AppendListener.NOBODY);
        return true;
    }

    private boolean hasRoom(DiskPurpose purpose, int size) {
        try {
            return log.log().hasRoom(purpose, size);
        } catch (IOException e) {
            throw new UncheckedIOException("space for a delayed message", e);
        }
    }

    int size(MessageDraft message) {
        return Math.toIntExact(writer.payloadBytes(List.of(message)));
    }

    private void write(MessageDraft message, int size, AppendListener waiter) {
        count++;
        bytes += size;
        writer.append(new QueueKey(message.topic(), message.queueId()), List.of(message), size, outcome -> {
            boolean wasFull = isFull();
            count--;
            bytes -= size;
            if (wasFull && !isFull()) whenRoom.run();
            waiter.reported(outcome);
        });
    }
}
