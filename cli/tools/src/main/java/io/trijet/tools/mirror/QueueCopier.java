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

/// Copies one queue to another, in order, on a virtual thread of its own.
///
/// Every copy says where it is from. So whoever begins, or does not know what became of a send, looks at the last
/// copies in the target, and sends only what is not there.
final class QueueCopier {
    /// Of messages as they are sent: a batch is never compressed, and brokers take 4 MiB by default.
    private static final int BATCH_BYTES = 1 << 20;
    /// How far back the last copies are looked for, among what others sent to the queue.
    private static final long LOOKS_BACK = 2_000;

    private static final Duration RESTS_AFTER_TROUBLE = Duration.ofSeconds(1);
    private static final long COMMITS_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Ends ends;
    private final MessageQueue from;
    private final MessageQueue to;
    private final CopyRanges copies;
    private volatile long next = -1;
    private final LongAdder copied = new LongAdder();
    private final LongAdder copiedBytes = new LongAdder();
    private final LongAdder gone = new LongAdder();
    private final Backlog backlog = new Backlog(System.currentTimeMillis());
    private volatile String trouble = "";
    private long committedNanos = System.nanoTime();
    private int mostAtOnce = BATCH_BYTES;

    /// What all copiers of a mirror share. `mirror` is its name.
    record Ends(
            String mirror,
            MirrorSite origin,
            QueueReader source,
            QueueReader target,
            DefaultMQProducer producer,
            Throttle throttle) {}

    /// `copies` is shared by all that copy to that queue.
    QueueCopier(Ends ends, MessageQueue from, MessageQueue to, CopyRanges copies) {
        this.copies = copies;
        this.ends = ends;
        this.from = from;
        this.to = to;
    }

    /// Until it is interrupted.
    void run() {
        try {
            next = retried(this::firstOffset);
            while (true) {
                next = retried(this::copySome);
                backlog.succeeded(next, System.currentTimeMillis());
                if (System.nanoTime() - committedNanos > COMMITS_EVERY_NANOS) commit();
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
                backlog.lostSight();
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
            backlog.saw(next, next);
            backlog.succeeded(next, System.currentTimeMillis());
            read = ends.source().await(from, next);
        }
        backlog.saw(next, read.getMaxOffset());
        long after = read.getNextBeginOffset();
        if (read.getPullStatus() == PullStatus.OFFSET_ILLEGAL) {
            gone.add(Math.max(0, after - next));
            return after;
        }
        var originals = new ArrayList<>(found(read));
        if (!originals.isEmpty()) backlog.waitsSince(originals.getFirst().getStoreTimestamp());
        long bytes = sentBytes(originals);
        while (read.getPullStatus() == PullStatus.FOUND && bytes < BATCH_BYTES && after < read.getMaxOffset()) {
            read = ends.source().read(from, after);
            // What the source has deleted meanwhile is counted in the next round.
            if (read.getPullStatus() != PullStatus.FOUND) break;
            backlog.saw(next, read.getMaxOffset());
            originals.addAll(found(read));
            bytes += sentBytes(found(read));
            after = read.getNextBeginOffset();
        }
        copy(originals);
        copied.add(originals.size());
        copiedBytes.add(originals.stream().mapToLong(MessageExt::getStoreSize).sum());
        if (!originals.isEmpty()) backlog.waitsSince(originals.getLast().getStoreTimestamp());
        return after;
    }

    /// Roughly, with the body as the client has unpacked it.
    private static long sentBytes(List<? extends Message> messages) {
        long bytes = 0;
        for (var message : messages) {
            bytes += message.getBody().length;
            for (var property : message.getProperties().entrySet())
                bytes += property.getKey().length() + property.getValue().length() + 2;
        }
        return bytes;
    }

    /// What is a copy itself stays where it is: else two mirrors would send it to and fro.
    private void copy(List<MessageExt> originals) throws InterruptedException {
        var batch = new ArrayList<Message>();
        long bytes = 0;
        for (var original : originals) {
            if (CopyMark.of(original).isPresent()) continue;
            var copy = CopyMark.copy(original, ends.mirror());
            long size = sentBytes(List.of(copy));
            if (!batch.isEmpty() && bytes + size > BATCH_BYTES) {
                send(batch, bytes);
                batch.clear();
                bytes = 0;
            }
            batch.add(copy);
            bytes += size;
        }
        if (!batch.isEmpty()) send(batch, bytes);
    }

    /// Returns once all are acknowledged. After each failure it sends half as many at once: the destination may take
    /// only smaller requests.
    private void send(List<Message> batch, long bytes) throws InterruptedException {
        ends.throttle().take(bytes);
        var left = List.copyOf(batch);
        while (!left.isEmpty()) {
            int count = Math.min(mostAtOnce, left.size());
            trouble = trySend(left.subList(0, count));
            if (trouble.isEmpty()) {
                left = left.subList(count, left.size());
                if (count == mostAtOnce) mostAtOnce += 1 + mostAtOnce / 16;
                continue;
            }
            mostAtOnce = Math.max(1, count / 2);
            Thread.sleep(RESTS_AFTER_TROUBLE);
            lookAtSource();
            left = missing(left);
        }
    }

    /// More comes while nothing can be sent.
    private void lookAtSource() throws InterruptedException {
        try {
            backlog.saw(next, ends.source().end(from));
        } catch (UnreadableException e) {
            backlog.lostSight();
        }
    }

    /// Empty if it is done.
    private String trySend(List<Message> messages) throws InterruptedException {
        try {
            var result = messages.size() == 1
                    ? ends.producer().send(messages.getFirst(), to)
                    : ends.producer().send(messages, to);
            if (result.getSendStatus() != SendStatus.SEND_OK)
                return result.getSendStatus().name();
            if (to.equals(result.getMessageQueue()))
                copies.add(result.getQueueOffset(), result.getQueueOffset() + messages.size());
            return "";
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

    /// Any thread.
    QueueStatus status() {
        var lag = backlog.lag(System.currentTimeMillis());
        return new QueueStatus(
                from.getTopic(),
                from.getBrokerName(),
                from.getQueueId(),
                copied.sum(),
                copiedBytes.sum(),
                lag.waiting(),
                lag.behindMillis(),
                lag.succeededMillis(),
                gone.sum(),
                trouble);
    }

    MessageQueue from() {
        return from;
    }

    MessageQueue to() {
        return to;
    }

    CopyRanges copies() {
        return copies;
    }

    /// Offset in the source up to which all is copied; negative before that is known.
    long copiedTo() {
        return next;
    }
}
