// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static io.trijet.tools.mirror.QueueReader.found;

import io.trijet.tools.exit.Failure;
import io.trijet.tools.mirror.QueueReader.UnreadableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/// Copies one queue to another, in order, on a thread of its own.
///
/// Every copy says where it is from. So whoever begins, or does not know what became of a send, looks at the last
/// copies in the target, and sends only what is not there.
final class QueueCopier {
    /// The official client sends at most 4 MiB at once.
    private static final int BATCH_BYTES = 1 << 20;
    /// How far back the last copies are looked for, among what others sent to the queue.
    private static final long LOOKS_BACK = 2_000;

    private static final Duration RESTS_AFTER_TROUBLE = Duration.ofSeconds(1);
    private static final long COMMITS_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Ends ends;
    private final MessageQueue from;
    private final MessageQueue to;
    private volatile long next = -1;
    private final LongAdder copied = new LongAdder();
    private final LongAdder copiedBytes = new LongAdder();
    private final LongAdder gone = new LongAdder();
    /// -1 before it is known.
    private volatile long waiting = -1;
    private volatile long lastStoredMillis;
    private volatile String trouble = "";
    private long committedNanos = System.nanoTime();

    /// What all copiers of a mirror share. `mirror` is its name.
    record Ends(
            String mirror,
            MirrorSite origin,
            QueueReader source,
            QueueReader target,
            DefaultMQProducer producer,
            Throttle throttle) {}

    QueueCopier(Ends ends, MessageQueue from, MessageQueue to) {
        this.ends = ends;
        this.from = from;
        this.to = to;
    }

    /// Until it is interrupted.
    void run() {
        try {
            next = retried(this::firstOffset);
            while (true) {
                long after = retried(this::copySome);
                boolean isDue = System.nanoTime() - committedNanos > COMMITS_EVERY_NANOS;
                next = after;
                if (isDue) commit();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (next >= 0) commit();
        }
    }

    private interface Step {
        long take() throws UnreadableException, InterruptedException;
    }

    /// A leader that is gone has a successor soon.
    private long retried(Step step) throws InterruptedException {
        while (true) {
            try {
                long result = step.take();
                trouble = "";
                return result;
            } catch (UnreadableException e) {
                trouble = String.valueOf(e.getMessage());
                Thread.sleep(RESTS_AFTER_TROUBLE);
            }
        }
    }

    private long firstOffset() throws UnreadableException, InterruptedException {
        var last = lastCopied();
        // What was committed may be of another destination, to which the same mirror copied before.
        boolean isNewThere =
                last.isEmpty() && ends.target().begin(to) == 0 && ends.target().end(to) <= LOOKS_BACK;
        long committed = isNewThere ? 0 : ends.source().committed(from);
        long begin = Math.max(ends.source().begin(from), committed);
        // A topic that was made anew begins at 0 again.
        boolean isOfThisTopic =
                last.isPresent() && last.getAsLong() < ends.source().end(from);
        return isOfThisTopic ? Math.max(begin, last.getAsLong() + 1) : begin;
    }

    /// The source's offset of the newest copy; empty if none is among the target's last messages.
    private OptionalLong lastCopied() throws UnreadableException, InterruptedException {
        long end = ends.target().end(to);
        long at = Math.max(ends.target().begin(to), end - LOOKS_BACK);
        var last = OptionalLong.empty();
        while (at < end) {
            var read = ends.target().read(to, at);
            for (var message : found(read)) {
                var mark = CopyMark.of(message).filter(one -> one.isFrom(ends.mirror(), from));
                if (mark.isPresent()) last = OptionalLong.of(mark.get().offset());
            }
            if (read.getNextBeginOffset() <= at) break;
            at = read.getNextBeginOffset();
        }
        return last;
    }

    /// Waits for messages, copies a batch of them, and returns the offset of the next.
    private long copySome() throws UnreadableException, InterruptedException {
        var read = ends.source().read(from, next);
        if (read.getPullStatus() == PullStatus.NO_NEW_MSG) {
            waiting = 0;
            read = ends.source().await(from, next);
        }
        long after = read.getNextBeginOffset();
        if (read.getPullStatus() == PullStatus.OFFSET_ILLEGAL) {
            gone.add(Math.max(0, after - next));
            return after;
        }
        var originals = new ArrayList<>(found(read));
        long bytes = bytes(originals);
        while (read.getPullStatus() == PullStatus.FOUND && bytes < BATCH_BYTES && after < read.getMaxOffset()) {
            read = ends.source().read(from, after);
            originals.addAll(found(read));
            bytes += bytes(found(read));
            after = Math.max(after, read.getNextBeginOffset());
        }
        copy(originals);
        noteCopied(originals, Math.max(0, read.getMaxOffset() - after));
        return after;
    }

    private static long bytes(List<MessageExt> messages) {
        return messages.stream().mapToLong(MessageExt::getStoreSize).sum();
    }

    /// What is a copy itself stays where it is: else two mirrors would send it to and fro.
    private void copy(List<MessageExt> originals) throws InterruptedException {
        var batch = new ArrayList<Message>();
        long bytes = 0;
        for (var original : originals) {
            if (CopyMark.of(original).isPresent()) continue;
            if (!batch.isEmpty() && bytes + original.getStoreSize() > BATCH_BYTES) {
                send(batch, bytes);
                batch.clear();
                bytes = 0;
            }
            batch.add(CopyMark.copy(original, ends.mirror()));
            bytes += original.getStoreSize();
        }
        if (!batch.isEmpty()) send(batch, bytes);
    }

    /// Returns once all are acknowledged.
    private void send(List<Message> batch, long bytes) throws InterruptedException {
        ends.throttle().take(bytes);
        var left = List.copyOf(batch);
        while (!left.isEmpty()) {
            trouble = trySend(left);
            if (trouble.isEmpty()) return;
            Thread.sleep(RESTS_AFTER_TROUBLE);
            left = missing(left);
        }
    }

    /// Empty if it is done.
    private String trySend(List<Message> messages) throws InterruptedException {
        try {
            var result = messages.size() == 1
                    ? ends.producer().send(messages.getFirst(), to)
                    : ends.producer().send(messages, to);
            return result.getSendStatus() == SendStatus.SEND_OK
                    ? ""
                    : result.getSendStatus().name();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The client declares and throws anything.
            return String.valueOf(e.getMessage()).lines().findFirst().orElse("?");
        }
    }

    /// Those of them that the target does not have.
    private List<Message> missing(List<Message> messages) throws InterruptedException {
        try {
            var last = lastCopied();
            if (last.isEmpty()) return messages;
            return messages.stream()
                    .filter(message -> CopyMark.of(message).orElseThrow().offset() > last.getAsLong())
                    .toList();
        } catch (UnreadableException e) {
            return messages;
        }
    }

    /// So that the source's own tools show how far the mirror is.
    private void commit() {
        committedNanos = System.nanoTime();
        try {
            var queue =
                    new io.trijet.protocol.body.MessageQueue(from.getTopic(), from.getBrokerName(), from.getQueueId());
            ends.origin().admin().commit(Mirror.group(ends.mirror()), queue, next);
        } catch (Failure e) {
            // The copies in the target say the same.
        }
    }

    private void noteCopied(List<MessageExt> messages, long left) {
        copied.add(messages.size());
        copiedBytes.add(bytes(messages));
        waiting = left;
        lastStoredMillis =
                messages.isEmpty() ? lastStoredMillis : messages.getLast().getStoreTimestamp();
    }

    /// Any thread.
    QueueStatus status() {
        long behind = waiting > 0 && lastStoredMillis > 0 ? System.currentTimeMillis() - lastStoredMillis : 0;
        return new QueueStatus(
                from.getTopic(),
                from.getBrokerName(),
                from.getQueueId(),
                copied.sum(),
                copiedBytes.sum(),
                waiting,
                Math.max(0, behind),
                gone.sum(),
                trouble);
    }

    MessageQueue from() {
        return from;
    }

    MessageQueue to() {
        return to;
    }

    /// Offset in the source up to which all is copied; negative before that is known.
    long copiedTo() {
        return next;
    }
}
